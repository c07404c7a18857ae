name: policy-restarts
description: "Policy holds while addresses change owners and agents restart, one of them from an old replica."
seed: 1
duration: 80s
hosts: 4
config: {registry: {quarantine: 10s}}
workload:
  - {at: 2s, voters: {hosts: [1, 2, 3]}}
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 4s, attach: {network: blue, labels: {app: web}}}
  - {at: 4s, attach: {network: blue, labels: {app: db}}}
  - {at: 6s, every: 3s, until: 70s, move: {network: blue, addresses: 2}}
  - at: 8s
    applyPolicy: {name: db, network: blue, select: {app: db}, allow: [{from: {app: web}, ports: [tcp/5432, icmp]}]}
  - at: 42s
    applyPolicy: {name: web, network: blue, select: {app: web}, egress: [{to: {app: db}, ports: [tcp/5000-6000]}]}
  - {at: 65s, removePolicy: {name: web, network: blue}}
faults:
  - {at: 20s, for: 8s, crash: {hosts: [2]}}
  - {at: 40s, for: 9s, fullDisk: {hosts: [4]}}
  - {at: 46s, for: 12s, isolate: {hosts: [4]}}
  - {at: 47s, for: 4s, crash: {hosts: [4]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [flow-denied, policy-inherited, address-relabelled]
