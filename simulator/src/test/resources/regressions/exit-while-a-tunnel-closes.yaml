description: "INV-NET-4: the check watched an idle tunnel that both ends had agreed to close just before one agent exited."
seed: 292972365513
duration: 12s
hosts: 7
network: {latency: {median: 5ms, p99: 20ms}, loss: 2.1%, mtu: 9000}
config: {gossip: {datagramBudget: "1400B", deadRetention: 1m, gossipNodes: 4, probeInterval: 1500ms, tombstone: 1m}, mesh: {fullMeshLimit: 2, tunnelIdle: 10s}, raft: {electionTimeout: 1s}}
workload:
  - {at: 4400ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 5200ms, every: 899ms, until: 12s, contend: {networks: 3, users: 3}}
  - {at: 5400ms, attach: {network: blue, perHost: 1, hosts: [1, 2, 7], labels: {app: web}}}
  - {at: 5400ms, attach: {network: blue, perHost: 1, hosts: [5], labels: {app: db}}}
  - {at: 5400ms, attach: {network: blue, perHost: 1, labels: {app: job}, dns: true}}
  - {at: 6400ms, every: 5s, until: 12s, churn: {network: blue, fraction: 23%}}
  - {at: 7100ms, applyPolicy: {network: blue, name: job, select: {app: web}, allow: [{from: {}}]}}
  - {at: 8900ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 9300ms, createService: {network: blue, name: db, select: {app: db}, algorithm: round-robin, healthInterval: 500ms, maxFails: 2, ejectTime: 10m}}
  - {at: 9900ms, attach: {network: green, perHost: 1}}
  - {at: 10100ms, applyPolicy: {network: blue, name: web, select: {app: db}, allow: [{from: {app: web}}, {from: {}}]}}
  - {at: 10200ms, rotateGossipKey: {}}
  - {at: 10900ms, every: 5500ms, until: 12s, churn: {network: green, fraction: 16%}}
faults:
  - {at: 8s, for: 4s, pause: {hosts: [7]}}
  - {at: 10807ms, upgrade: {hosts: [1], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
expect:
  convergedWithin: 1m
  invariants: all
  sometimes: [tunnel-idle]
