name: owner-restarts
description: "An agent restarts every 5 s while its endpoints change: each generation supersedes the previous one."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 20%}}
faults:
  - {at: 20s, for: 1s, crash: {hosts: [3]}}
  - {at: 25s, for: 1s, crash: {hosts: [3]}}
  - {at: 30s, for: 1s, crash: {hosts: [3]}}
  - {at: 35s, for: 2s, crash: {hosts: [3]}}
  - {at: 40s, for: 2s, crash: {hosts: [3]}}
  - {at: 45s, for: 2s, crash: {hosts: [3]}}
  - {at: 50s, for: 3s, crash: {hosts: [3]}}
  - {at: 55s, for: 3s, crash: {hosts: [3]}}
  - {at: 60s, for: 3s, crash: {hosts: [3]}}
expect:
  convergedWithin: 60s
  invariants: all
