name: address-reused-while-a-peer-is-down
description: "Host 4's agent was down, so its rules gave an address's new owner the former owner's access."
duration: 50s
hosts: 4
config: {registry: {quarantine: 10s}}
workload:
  - {at: 2s, voters: {hosts: [1, 2, 3]}}
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 4s, attach: {network: blue, labels: {app: db}}}
  - {at: 4s, attach: {network: blue, labels: {app: web}}}
  - at: 5s
    applyPolicy: {name: db, network: blue, select: {app: db}, allow: [{from: {app: web}}], egress: [{to: {app: web}}]}
  - {at: 6s, every: 500ms, until: 40s, move: {network: blue, addresses: 16}}
faults:
  - {at: 20s, for: 22s, crash: {hosts: [4]}}
  - {at: 30s, for: 2s, crash: {hosts: [2]}}
expect: {convergedWithin: 60s}
