description: "INV-MEM-5: a removed voter was wanted again before its engine had stopped, and never rejoined."
seed: 9000219
duration: 78s
hosts: 9
network: {latency: {median: 100us, p99: 200us}, loss: 0.3%, reorder: 2%, mtu: 9000}
config: {gossip: {datagramBudget: "600B", gossipNodes: 4, probeInterval: 1s}, registry: {quarantine: 10m}}
workload:
  - {at: 4200ms, rotateGossipKey: {}}
  - {at: 4700ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 5700ms, attach: {network: blue, perHost: 2}}
  - {at: 7400ms, createNetwork: {name: red, subnet: 10.34.0.0/20}}
  - {at: 8400ms, attach: {network: red, perHost: 1}}
  - {at: 9400ms, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 10400ms, attach: {network: green, perHost: 3}}
  - {at: 11400ms, every: 6s, until: 78s, churn: {network: green, fraction: 42%}}
  - {at: 41800ms, removeHost: {host: 5}}
  - {at: 45800ms, voters: {replaceAfter: 20s}}
faults:
  - {at: 8s, for: 25400ms, slowDisk: {hosts: [4], factor: 18}}
  - {at: 12304ms, for: 7200ms, fullDisk: {hosts: [9]}}
  - {at: 17778ms, for: 28600ms, block: {between: [[3, 6, 7, 9], [1, 2, 4, 5, 8]], protocol: udp}}
  - {at: 21589ms, for: 13900ms, partition: [[1, 3, 4, 6, 7, 8, 9], [2, 5]]}
  - {at: 24880ms, for: 22200ms, ring: {}}
  - {at: 28317ms, for: 5900ms, isolate: {hosts: [2]}}
  - {at: 31215ms, for: 26300ms, pause: {hosts: [3]}}
  - {at: 34494ms, for: 4200ms, ring: {}}
  - {at: 39125ms, for: 9500ms, partition: [[1, 4, 7], [2, 3, 5, 6, 8, 9]]}
  - {at: 45194ms, for: 2100ms, loss: {hosts: [1, 4], rate: 13%}}
  - {at: 49599ms, for: 12900ms, loss: {hosts: [1], rate: 67%}}
  - {at: 53057ms, for: 8800ms, partition: [[2, 3, 4, 5, 6, 7, 8, 9], [1]]}
  - {at: 56763ms, for: 2700ms, pause: {hosts: [4]}}
  - {at: 63026ms, for: 500ms, partition: [[2, 3, 8, 9], [1, 4, 5, 6, 7]]}
expect:
  convergedWithin: 1m
  invariants: all
