name: wiped-host-returns
description: "A host loses its disk and returns with the same name and address but a new identity."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, wipe: {hosts: [5]}}
  - {at: 70s, wipe: {hosts: [1]}}
expect:
  convergedWithin: 60s
  invariants: all
