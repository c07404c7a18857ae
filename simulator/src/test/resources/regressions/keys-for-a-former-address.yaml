description: "INV-NET-4: keys negotiated for a peer's former address were dropped when its new record arrived."
seed: 210002227
duration: 98s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
network: {latency: {median: 5ms, p99: 20ms}, duplicate: 1.7%, reorder: 5%, mtu: 9000}
links:
  - {between: [eu, us], latency: {median: 80ms, p99: 160ms}}
config: {gossip: {gossipInterval: 200ms, probeInterval: 800ms, reconnectMax: 3s, suspicionMultiplier: 5, syncInterval: 10s}, raft: {electionTimeout: 1s}}
workload:
  - {at: 7900ms, every: 976ms, until: 98s, contend: {networks: 1, users: 3}}
  - {at: 9600ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 10600ms, attach: {network: blue, perHost: 1}}
  - {at: 48100ms, rotateTunnelKeys: {}}
  - {at: 54900ms, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 17s, isolate: {hosts: [3]}}
  - {at: 10116ms, for: 29100ms, isolate: {hosts: [5]}}
  - {at: 11067ms, for: 25800ms, isolate: {hosts: [3, 5]}}
  - {at: 13151ms, for: 13500ms, reorder: {hosts: [6], rate: 18%}}
  - {at: 15274ms, for: 13600ms, loss: {hosts: [3, 5], rate: 43%}}
  - {at: 16053ms, address: {host: 6, to: 10.0.200.1}}
  - {at: 18150ms, for: 5400ms, partition: [[3, 4, 5], [1, 2, 6]], oneWay: true}
  - {at: 19980ms, for: 22700ms, clockDrift: {hosts: [6], rate: 1.05}}
  - {at: 21516ms, for: 14600ms, reorder: {hosts: [6], rate: 25%}}
  - {at: 23598ms, for: 15400ms, partition: [[4], [1, 2, 3, 5, 6]], oneWay: true}
  - {at: 24553ms, clockJump: {hosts: [2], by: 32s}}
  - {at: 26267ms, for: 12600ms, clockDrift: {hosts: [3], rate: 0.99}}
  - {at: 27588ms, leave: {hosts: [1]}}
  - {at: 29062ms, for: 600ms, duplicate: {hosts: [2], rate: 31%}}
  - {at: 29888ms, join: {hosts: [1]}}
  - {at: 31116ms, for: 20s, duplicate: {hosts: [5], rate: 31%}}
  - {at: 33353ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 34362ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 35642ms, for: 9900ms, slowDisk: {hosts: [1, 3], factor: 30}}
  - {at: 36404ms, upgrade: {hosts: [1], config: {gossip: {gossipInterval: 300ms, syncInterval: 5s}}}}
  - {at: 37968ms, for: 25500ms, partition: [[3], [1, 2, 4, 5, 6]], oneWay: true}
  - {at: 39903ms, for: 26300ms, isolate: {hosts: [2]}}
  - {at: 40815ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 200ms, syncInterval: 5s}}}}
  - {at: 42255ms, for: 23500ms, partition: [[3], [1, 2, 4, 5, 6]], oneWay: true}
  - {at: 43264ms, leave: {hosts: [1]}}
  - {at: 44404ms, clockJump: {hosts: [5], by: -116s}}
  - {at: 45807ms, clockJump: {hosts: [4, 5], by: 82s}}
  - {at: 47805ms, for: 18800ms, loss: {hosts: [4], rate: 23%}}
  - {at: 49657ms, for: 22900ms, isolate: {hosts: [3]}}
  - {at: 50459ms, address: {host: 3, to: 10.0.200.2}}
  - {at: 52252ms, clockJump: {hosts: [6], by: 75s}}
  - {at: 53640ms, corruptFile: {hosts: [1], file: registry-log, bytes: 4}}
  - {at: 55661ms, upgrade: {hosts: [3], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 56924ms, leave: {hosts: [1]}}
  - {at: 58234ms, for: 28700ms, slowDisk: {hosts: [6], factor: 84}}
  - {at: 59373ms, for: 28700ms, duplicate: {hosts: [1], rate: 59%}}
  - {at: 60583ms, for: 27500ms, slowDisk: {hosts: [1, 2, 3, 4], factor: 42}}
  - {at: 60764ms, join: {hosts: [1]}}
  - {at: 62472ms, for: 7600ms, duplicate: {hosts: [6], rate: 42%}}
  - {at: 64478ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 300ms, syncInterval: 5s}}}}
  - {at: 65124ms, join: {hosts: [1]}}
  - {at: 65471ms, for: 11500ms, isolate: {hosts: [2]}}
  - {at: 67521ms, for: 20700ms, clockDrift: {hosts: [1, 2], rate: 0.99}}
  - {at: 68819ms, for: 19700ms, slowDisk: {hosts: [5], factor: 75}}
  - {at: 70970ms, for: 14200ms, reorder: {hosts: [6], rate: 53%}}
  - {at: 72361ms, clockJump: {hosts: [1, 2, 3, 5], by: -4s}}
  - {at: 74042ms, for: 4400ms, slowDisk: {hosts: [1], factor: 78}}
  - {at: 75268ms, address: {host: 1, to: 10.0.200.3}}
  - {at: 76167ms, for: 2800ms, slowDisk: {hosts: [1, 3, 5], factor: 26}}
  - {at: 77305ms, for: 8600ms, slowDisk: {hosts: [3], factor: 16}}
  - {at: 79404ms, for: 8400ms, loss: {hosts: [1], rate: 57%}}
  - {at: 80659ms, for: 1100ms, loss: {hosts: [4], rate: 75%}}
  - {at: 82760ms, address: {host: 6, to: 10.0.200.4}}
  - {at: 83935ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 85011ms, for: 2800ms, isolate: {hosts: [3]}}
  - {at: 86880ms, leave: {hosts: [1]}}
  - {at: 87880ms, join: {hosts: [1]}}
  - {at: 88889ms, for: 1600ms, reorder: {hosts: [1, 3, 5], rate: 17%}}
  - {at: 89918ms, clockJump: {hosts: [5], by: 54s}}
expect:
  convergedWithin: 1m
  invariants: all
