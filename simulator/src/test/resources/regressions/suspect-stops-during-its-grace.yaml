name: suspect-stops-during-its-grace
description: "With slow settings, a suspect that stopped after its port check stayed a suspect for minutes (INV-MEM-1)."
seed: 309209879176
duration: 79s
hosts: 4
network: {latency: {median: 1ms, p99: 4ms}, loss: 0.5%, duplicate: 1.8%, mtu: 9000}
config: {gossip: {datagramBudget: "1400B", gossipInterval: 400ms, probeInterval: 1500ms, suspicionMaxMultiplier: 12, tombstone: 1m}, registry: {quarantine: 30d}, relay: {enabled: "false"}}
workload:
  - {at: 2500ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 2800ms, every: 431ms, until: 79s, contend: {networks: 2, users: 2}}
  - {at: 3500ms, attach: {network: blue, perHost: 2}}
  - {at: 4700ms, declareRoute: {network: blue, subnet: 198.51.100.0/24, hosts: [2, 3]}}
  - {at: 5600ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 6600ms, every: 1500ms, until: 79s, move: {network: gold, addresses: 3}}
faults:
  - {at: 8s, for: 5400ms, partition: [[1, 2, 4], [1, 3]]}
  - {at: 21261ms, for: 26700ms, clockDrift: {hosts: [2, 3], rate: 1.04}}
  - {at: 32277ms, wipe: {hosts: [1]}}
  - {at: 40s, for: 39s, cpu: {hosts: [3, 4], cores: 0.002}}
  - {at: 67770ms, wipe: {hosts: [1]}}
expect:
  convergedWithin: 105500ms
  invariants: all
