description: "INV-NET-4: a starting agent removed the paths to a readmitted host that its replica listed as removed."
seed: 270002246
duration: 88s
hosts: 9
network: {latency: {median: 5ms, p99: 10ms}, reorder: 1%, mtu: 1500}
config: {gossip: {deadRetention: 1m, gossipNodes: 4, probeInterval: 1s, suspicionMultiplier: 4}, registry: {quarantine: 10m}}
workload:
  - {at: 2100ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 3100ms, attach: {network: green, perHost: 1}}
  - {at: 4100ms, every: 1500ms, until: 88s, churn: {network: green, fraction: 10%}}
  - {at: 5500ms, every: 819ms, until: 88s, contend: {networks: 3, users: 3}}
  - {at: 7900ms, createNetwork: {name: red, subnet: 10.34.0.0/20}}
  - {at: 8900ms, attach: {network: red, perHost: 1}}
  - {at: 9500ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 10500ms, attach: {network: blue, perHost: 1}}
  - {at: 11500ms, every: 1500ms, until: 88s, churn: {network: blue, fraction: 17%}}
  - {at: 25100ms, rotateTunnelKeys: {}}
  - {at: 25600ms, rotateTunnelKeys: {}}
  - {at: 37900ms, removeHost: {host: 3}}
  - {at: 68200ms, rotateTunnelKeys: {}}
faults:
  - {at: 8s, for: 22900ms, reorder: {hosts: [6], rate: 5%}}
  - {at: 10369ms, for: 19500ms, partition: [[1, 2, 3, 7, 8], [3, 4, 5, 6, 9]]}
  - {at: 14743ms, for: 28s, block: {between: [[1, 2, 3, 5, 7, 8, 9], [4, 6]], protocol: tcp}}
  - {at: 20133ms, leave: {hosts: [3]}}
  - {at: 26204ms, for: 23100ms, partition: [[6, 9], [1, 2, 3, 4, 5, 6, 7, 8]]}
  - {at: 31392ms, address: {host: 5, to: 10.0.200.1}}
  - {at: 34778ms, for: 27700ms, pause: {hosts: [3]}}
  - {at: 38846ms, for: 29s, delay: {hosts: [2], by: 1260ms}}
  - {at: 39633ms, join: {hosts: [3]}}
  - {at: 44970ms, for: 27s, fullDisk: {hosts: [3]}}
  - {at: 50672ms, for: 27500ms, block: {between: [[8], [1, 2, 3, 4, 5, 6, 7, 9]], protocol: udp}}
  - {at: 55738ms, for: 11700ms, partition: [[1, 3, 4, 5, 6, 7, 8, 9], [2, 8]]}
  - {at: 61931ms, for: 11s, clockDrift: {hosts: [3, 9], rate: 0.95}}
  - {at: 65932ms, for: 6400ms, delay: {hosts: [9], by: 780ms}}
  - {at: 70251ms, for: 3300ms, partition: [[4, 6, 7, 8], [1, 2, 3, 5, 7, 9]]}
  - {at: 75357ms, for: 4500ms, fullDisk: {hosts: [7]}}
  - {at: 78184ms, for: 800ms, clockDrift: {hosts: [9], rate: 1.02}}
expect:
  convergedWithin: 1m
  invariants: all
