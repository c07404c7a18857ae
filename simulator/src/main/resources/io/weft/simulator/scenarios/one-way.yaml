name: one-way
description: "An asymmetric partition, first in one direction and then in the other."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 30s, partition: [[1, 2], [3, 4, 5]], oneWay: true}
  - {at: 70s, for: 30s, partition: [[3, 4, 5], [1, 2]], oneWay: true}
expect:
  convergedWithin: 60s
  invariants: all
