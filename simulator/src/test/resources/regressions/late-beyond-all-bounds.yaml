description: "Two voters with damaged logs must rejoin once a delay that times out every join has ended."
seed: 1
duration: 150s
hosts: 5
workload:
  - {at: 6500ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 7500ms, attach: {network: blue, perHost: 1}}
  - {at: 8s, voters: {count: 5}}
  - {at: 60s, rotateTunnelKeys: {}}
  - {at: 145s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 25s, for: 120s, delay: {hosts: [1, 2, 3, 4, 5], by: 4s}}
  - {at: 30s, for: 10s, crash: {hosts: [1, 2]}}
  - {at: 35s, corruptFile: {hosts: [1, 2], file: registry-log, bytes: 8}}
expect:
  convergedWithin: 1m
  invariants: all
