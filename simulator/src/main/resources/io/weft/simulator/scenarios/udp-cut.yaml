name: udp-cut
description: "UDP is blocked between two groups while TCP passes: members must not flap, and the cluster must converge afterwards."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 40s, block: {between: [[1, 2], [3, 4, 5]], protocol: udp}}
expect:
  convergedWithin: 60s
  invariants: all
