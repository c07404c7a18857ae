name: leave-and-join
description: "Hosts leave gracefully and rejoin, and new hosts join during a partition: departed members must not reappear."
seed: 1
duration: 180s
hosts: 6
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, leave: {hosts: [5]}}
  - {at: 40s, for: 20s, partition: [[1, 2, 3, 4], [5, 6]]}
  - {at: 50s, join: {hosts: [6]}}
  - {at: 70s, join: {hosts: [5]}}
  - {at: 90s, leave: {hosts: [2]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [host-left]
