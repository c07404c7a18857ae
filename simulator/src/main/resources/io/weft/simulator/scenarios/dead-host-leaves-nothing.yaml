name: dead-host-leaves-nothing
description: "A host fails permanently: its entries must be removed from every forwarding table."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, crash: {hosts: [4]}}
  - {at: 50s, crash: {hosts: [5], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [host-failed]
