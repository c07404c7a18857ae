name: cpu-starved
description: "Ten hosts share a small CPU quota and starve for 40 s: their recovery must not keep it exhausted."
seed: 1
duration: 150s
hosts: 10
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
faults:
  # Above twice the idle level, since a smaller quota excuses INV-LOAD-1.
  - {at: 30s, cpu: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10], cores: 0.33, shared: true}}
  - {at: 35s, for: 40s, cpu: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10], cores: 0.02, shared: true}}
expect:
  convergedWithin: 60s
  invariants: all
