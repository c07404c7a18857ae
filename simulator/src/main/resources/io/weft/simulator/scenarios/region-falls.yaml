name: region-falls
description: "Seven hosts in three regions: the largest region, including the first voter, fails permanently and the rest keep working."
seed: 1
duration: 150s
hosts:
  - {name: eu1, region: eu}
  - {name: eu2, region: eu}
  - {name: eu3, region: eu}
  - {name: us1, region: us}
  - {name: us2, region: us}
  - {name: asia1, region: asia}
  - {name: asia2, region: asia}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
  - {between: [eu, asia], latency: {median: 90ms, p99: 160ms}}
  - {between: [us, asia], latency: {median: 70ms, p99: 120ms}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 90s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 92s, attach: {network: green, perHost: 1}}
  - {at: 100s, removeHost: {host: eu1}}
faults:
  - {at: 60s, crash: {hosts: [eu1, eu2, eu3]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [region-outlived, host-removed]
