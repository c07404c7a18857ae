name: anything-goes
description: "Random faults of every kind, one every five seconds."
seed: 1
duration: 150s
hosts: 5
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 5%}}
faults:
  - {at: 10s, until: 100s, random: {every: 5s}}
expect:
  convergedWithin: 60s
  invariants: all
