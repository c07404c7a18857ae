name: clocks-rolled-back
description: "Wall clocks go back by months and all hosts restart at once: every generation must still increase."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, clockJump: {hosts: [1, 2, 3, 4, 5], by: -1500h}}
  - {at: 25s, for: 3s, crash: {hosts: [1, 2, 3, 4, 5]}}
  - {at: 50s, for: 3s, crash: {hosts: [2]}}
expect:
  convergedWithin: 60s
  invariants: all
