name: rolling-upgrade
description: "All hosts restart one at a time with new settings, under client load."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, upgrade: {hosts: [1, 2, 3, 4, 5], config: {gossip: {gossipInterval: 100ms, datagramBudget: 800B}}}}
  - {at: 60s, upgrade: {hosts: [5, 4, 3, 2, 1], config: {gossip: {probeInterval: 800ms}}}}
expect:
  convergedWithin: 60s
  invariants: all
