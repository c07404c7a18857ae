description: "INV-POL-1: a restarted agent replaced newer rules once its last endpoint had detached."
seed: 1
duration: 20s
hosts: 2
workload:
  - {at: 1s, voters: {hosts: [1]}}
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 3s, attach: {network: blue}}
  - {at: 8s, applyPolicy: {name: all, network: blue, select: {}, allow: []}}
  - {at: 12s, every: 10s, until: 13s, churn: {network: blue, fraction: 100%}}
faults:
  - {at: 7s, for: 5500ms, fullDisk: {hosts: [2]}}
  - {at: 9s, for: 9s, partition: [[1], [2]]}
  - {at: 10s, for: 1s, crash: {hosts: [2]}}
