name: owner-flaps
description: "A host flaps every 5 s while its endpoints change: no update is lost and other hosts are unaffected."
seed: 1
duration: 180s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 20%}}
faults:
  - {at: 20s, for: 100s, flap: {groups: [[3], [1, 2, 4, 5]], period: 5s}}
expect:
  convergedWithin: 60s
  invariants: all
