name: unreachable-peer-forgotten-when-idle
description: "An on-demand tunnel that never got keys closed as idle, which put its peer's backends back into rotation."
duration: 120s
hosts: 3
config: {relay: {enabled: false}, mesh: {fullMeshLimit: 2, tunnelIdle: 10s}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue}}
  - {at: 32s, createService: {name: web, network: blue, healthInterval: 5s}}
faults:
  - {at: 30s, for: 90s, partition: [[1, 2], [2, 3]]}
expect: {convergedWithin: 60s}
