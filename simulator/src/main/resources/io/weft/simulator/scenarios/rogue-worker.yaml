name: rogue-worker
description: "A worker forges commands, registries, keyrings, probes, records and frames, while hosts join and restart."
seed: 1
duration: 65s
hosts: [a, b, c, d, {name: rogue, role: rogue, networks: [edge]}, {name: late, role: worker}]
workload:
  - {at: 3s, createNetwork: {name: edge, subnet: 10.32.0.0/16}}
  - {at: 3s, createNetwork: {name: core, subnet: 10.33.0.0/16}}
  - {at: 5s, attach: {network: edge}}
  - {at: 5s, attach: {network: core}}
  - {at: 10s, traffic: {network: core}}
  - {at: 20s, rotateGossipKey: {}}
faults:  # the late host has no registry yet when the admins stop
  - {at: 41600ms, join: {hosts: [late]}}
  - {at: 42s, for: 3s, pause: {hosts: [late]}}
  - {at: 42s, for: 8s, crash: {hosts: [a, b, c, d]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [peer-refused, gossip-key-rotated]
