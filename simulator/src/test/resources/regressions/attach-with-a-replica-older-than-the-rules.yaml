description: "INV-POL-1: unlike the agent, the simulated host bridged a new port whose rules it could not install."
seed: 1
duration: 20s
hosts: 2
workload:
  - {at: 1s, voters: {hosts: [1]}}
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 2s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 3s, attach: {network: green, hosts: [2]}}
  - {at: 3s, attach: {network: blue}}
  - {at: 7500ms, every: 1s, until: 8s, churn: {network: blue, fraction: 100%}}
  - {at: 8s, applyPolicy: {name: all, network: blue, select: {}, allow: []}}
  - {at: 13s, attach: {network: blue, hosts: [2]}}
faults:
  - {at: 7s, for: 3500ms, fullDisk: {hosts: [2]}}
  - {at: 9s, for: 7s, partition: [[1], [2]]}
  - {at: 10s, for: 1s, crash: {hosts: [2]}}
