name: leader-isolated
description: "The first leader and its successors are repeatedly isolated: no committed write is lost."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 8s, every: 1s, churn: {network: blue, fraction: 20%}}
faults:
  - {at: 20s, for: 10s, isolate: {hosts: [1]}}
  - {at: 40s, for: 10s, isolate: {hosts: [2]}}
  - {at: 60s, for: 10s, isolate: {hosts: [3]}}
  - {at: 80s, for: 15s, isolate: {hosts: [1, 2]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [leader-changed]
