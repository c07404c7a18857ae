name: sparse-mesh
description: "Above the full-mesh limit, links and tunnels are made on demand and survive a leader crash, a partition and key rotations."
seed: 1
duration: 130s
hosts: 10
config: {mesh: {fullMeshLimit: 4, tunnelIdle: 10s}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 8s, attach: {network: blue, perHost: 1}}
  - {at: 15s, traffic: {network: blue}}
  - {at: 45s, rotateTunnelKeys: {}}
  - {at: 75s, rotateGossipKey: {}}
faults:
  - {at: 50s, for: 5s, crash: {hosts: [leader]}}
  - {at: 62s, for: 30s, partition: [[1, 2, 3, 4, 5, 6, 7], [8, 9, 10]]}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [tunnel-idle, tunnel-rekeyed, leader-changed, traffic-healed]
