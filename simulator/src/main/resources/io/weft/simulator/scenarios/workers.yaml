name: workers
description: "Three admins and three honest workers, two of them behind NAT, under random faults."
seed: 1
duration: 100s
hosts:
  - a
  - b
  - c
  - {name: w1, role: worker}
  - {name: w2, role: worker, networks: [edge]}
  - {name: w3, role: worker, networks: [edge]}
nats: [{hosts: [w2]}, {hosts: [w3], ports: random}]
workload:
  - {at: 3s, createNetwork: {name: edge, subnet: 10.32.0.0/16}}
  - {at: 3s, createNetwork: {name: core, subnet: 10.33.0.0/16}}
  - {at: 5s, attach: {network: edge, perHost: 2}}
  - {at: 5s, attach: {network: core}}
  - {at: 10s, every: 4s, until: 70s, churn: {network: edge, fraction: 5%}}
  - {at: 30s, rotateGossipKey: {}}
faults:
  - {at: 15s, until: 70s, random: {every: 6s}}
expect:
  convergedWithin: 90s
  invariants: all
  sometimes: [worker-attached]
