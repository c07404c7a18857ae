description: "Key rotations, restarts, a partition under churn, and a host that leaves and joins again."
seed: 1
duration: 80s
hosts: 4
config: {gossip: {reconnectMax: 3s}}
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 3s, attach: {network: blue, perHost: 2}}
  - {at: 6s, rotateTunnelKeys: {}}
  - {at: 8s, rotateGossipKey: {}}
  - {at: 14s, every: 3s, until: 66s, churn: {network: blue, fraction: 30%}}
  - {at: 37s, attach: {network: blue, perHost: 1}}
  - {at: 76s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 15s, for: 20s, crash: {hosts: [2]}}
  - {at: 42s, for: 25s, isolate: {hosts: [3]}}
  - {at: 70s, leave: {hosts: [4]}}
  - {at: 75s, join: {hosts: [4]}}
expect:
  convergedWithin: 60s
