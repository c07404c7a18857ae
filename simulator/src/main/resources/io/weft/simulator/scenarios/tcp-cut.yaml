name: tcp-cut
description: "TCP is blocked between two groups while UDP passes: members appear alive, but the registry is partitioned."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 40s, block: {between: [[1, 2], [3, 4, 5]], protocol: tcp}}
expect:
  convergedWithin: 60s
  invariants: all
