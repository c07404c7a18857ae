name: power-cut
description: "All hosts lose power at once and restart: no acknowledged write is lost and every host rejoins."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 10s, crash: {hosts: [1, 2, 3, 4, 5], loseUnsynced: true, tornWrite: true}}
  - {at: 60s, for: 1s, crash: {hosts: [1, 2, 3, 4, 5], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
