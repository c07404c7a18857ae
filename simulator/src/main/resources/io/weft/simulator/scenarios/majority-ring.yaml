name: majority-ring
description: "Each host reaches a different majority: at most one leader per term, and no election storm afterwards."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 40s, ring: {}}
expect:
  convergedWithin: 60s
  invariants: all
