name: services
description: "A service follows its backends through churn, a partition and crashes."
seed: 1
duration: 90s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 8s, createService: {name: web, network: blue}}
  - {at: 10s, every: 3s, until: 70s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 20s, partition: [[1, 2], [3, 4, 5]]}
  - {at: 45s, for: 10s, crash: {hosts: [2], loseUnsynced: true}}
  - {at: 60s, crash: {hosts: [5]}}
expect:
  convergedWithin: 60s
  invariants: all
