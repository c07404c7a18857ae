description: "The check of INV-POL-1 reported a flow between a new host and a failed one, although they never had keys."
seed: 1
duration: 32s
hosts: 4
workload:
  - {at: 2s, voters: {hosts: [1]}}
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 4s, attach: {network: blue, hosts: [3], labels: {app: db}}}
  - {at: 4s, attach: {network: blue, hosts: [1], labels: {app: web}}}
  - {at: 5s, applyPolicy: {name: db, network: blue, select: {app: db}, allow: [{from: {app: web}}]}}
  - {at: 12s, every: 250ms, until: 22s, move: {network: blue, addresses: 12}}
faults:
  - {at: 6s, leave: {hosts: [4]}}
  - {at: 17s, for: 12s, crash: {hosts: [3]}}
  - {at: 17500ms, join: {hosts: [4]}}
