name: corrupted-log
description: "A voter's log is corrupted on disk: it must reject the log and recover from the other voters."
seed: 1
duration: 150s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, corruptFile: {hosts: [3], file: registry-log, bytes: 1}}
  - {at: 22s, for: 3s, crash: {hosts: [3]}}
expect:
  convergedWithin: 60s
  invariants: all
