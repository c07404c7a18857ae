name: swizzle
description: "Hosts are isolated one at a time and reconnected in a different order."
seed: 1
duration: 120s
hosts: 6
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 15s, until: 90s, random: {kinds: [swizzle], every: 25s}}
expect:
  convergedWithin: 60s
  invariants: all
