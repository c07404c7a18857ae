name: full-and-slow-disks
description: "The disks holding the Raft log fill up and slow down: only durable writes are acknowledged."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 30s, slowDisk: {hosts: [1, 2], factor: 50}}
  - {at: 60s, for: 9s, fullDisk: {hosts: [2]}}
  - {at: 80s, for: 9s, fullDisk: {hosts: [3, 4]}}
expect:
  convergedWithin: 60s
  invariants: all
