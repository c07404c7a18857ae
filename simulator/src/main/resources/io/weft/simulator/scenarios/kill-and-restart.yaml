name: kill-and-restart
description: "Hosts are killed while attaching endpoints, with lost and torn writes: no address is assigned twice."
seed: 1
duration: 120s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 8s, every: 1s, churn: {network: blue, fraction: 50%}}
faults:
  - {at: 15s, for: 4s, crash: {hosts: [1], loseUnsynced: true, tornWrite: true}}
  - {at: 30s, for: 2s, crash: {hosts: [2], loseUnsynced: true}}
  - {at: 45s, for: 6s, crash: {hosts: [3], loseUnsynced: true, tornWrite: true}}
  - {at: 60s, for: 5s, crash: {hosts: [1, 2], loseUnsynced: true}}
  - {at: 80s, for: 5s, crash: {hosts: [2, 3], loseUnsynced: true, tornWrite: true}}
expect:
  convergedWithin: 60s
  invariants: all
