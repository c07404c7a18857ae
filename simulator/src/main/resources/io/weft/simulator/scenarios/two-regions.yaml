name: two-regions
description: "Two regions 80 ms apart are partitioned, then reconnected over a poor link."
seed: 1
duration: 180s
hosts:
  - {name: eu1, region: eu}
  - {name: eu2, region: eu}
  - {name: eu3, region: eu}
  - {name: us1, region: us}
  - {name: us2, region: us}
links:
  - {between: [eu, us], latency: {median: 80ms, p99: 140ms}, loss: 1%}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 30s, for: 40s, partition: [[eu1, eu2, eu3], [us1, us2]]}
  - {at: 80s, for: 20s, delay: {hosts: [us1, us2], by: 200ms}}
  - {at: 90s, for: 20s, loss: {hosts: [us1], rate: 30%}}
expect:
  convergedWithin: 60s
  invariants: all
