name: flapping-link
description: "A link goes down and up every few seconds."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 40s, flap: {groups: [[1, 2], [3, 4, 5]], period: 3s}}
  - {at: 70s, for: 30s, flap: {groups: [[1], [2, 3, 4, 5]], period: 14s}}
expect:
  convergedWithin: 60s
  invariants: all
