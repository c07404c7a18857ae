name: idle-leader
description: "An idle leader is frozen, cut off and killed: each time, another takes the next write."
seed: 1
duration: 95s
hosts: 3
workload:
  - {at: 1s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 2s, attach: {network: blue, perHost: 1}}
  - {at: 24s, createNetwork: {name: frozen, subnet: 10.33.0.0/16}}
  - {at: 54s, createNetwork: {name: silent, subnet: 10.34.0.0/16}}
  - {at: 84s, createNetwork: {name: killed, subnet: 10.35.0.0/16}}
faults:
  - {at: 20s, for: 8s, pause: {hosts: [leader]}}
  - {at: 50s, for: 8s, isolate: {hosts: [leader]}}
  - {at: 80s, for: 8s, crash: {hosts: [leader]}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [leader-changed, raft-idle, idle-leader-replaced, exit-detected]
