name: nearly-full-network
description: "Five hosts use 25 of 30 addresses, so addresses move between them through churn, crashes and a partition."
seed: 1
duration: 70s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/27}}
  - {at: 6s, attach: {network: blue, perHost: 5}}
  - {at: 10s, every: 1s, churn: {network: blue, fraction: 20%}}
faults:
  - {at: 15s, for: 4s, crash: {hosts: [2]}}
  - {at: 25s, for: 15s, partition: [[1, 2], [3, 4, 5]]}
  - {at: 45s, for: 5s, crash: {hosts: [1, 4], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [block-leased, endpoint-attached]
