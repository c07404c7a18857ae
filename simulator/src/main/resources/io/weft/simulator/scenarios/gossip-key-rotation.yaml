name: gossip-key-rotation
description: "The gossip key is rotated twice with one host partitioned and another crashed: both rejoin, and the rest are unaffected."
seed: 1
duration: 240s
hosts: 6
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 15s, rotateGossipKey: {}}
  - {at: 60s, rotateGossipKey: {}}
  - {at: 130s, rotateGossipKey: {}}
faults:
  - {at: 40s, for: 160s, isolate: {hosts: [5]}}
  - {at: 50s, for: 120s, crash: {hosts: [6], loseUnsynced: true}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [gossip-key-rotated]
