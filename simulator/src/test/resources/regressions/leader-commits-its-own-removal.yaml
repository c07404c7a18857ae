description: "INV-MEM-5: a new leader committed its own removal and could not rejoin."
seed: 900925
duration: 93s
hosts: 3
network: {latency: {median: 200us, p99: 400us}, reorder: 2%, mtu: 1400}
config: {gossip: {datagramBudget: "600B", deadRetention: 1d, probeInterval: 800ms}, raft: {electionTimeout: 2s}, registry: {quarantine: 10m}}
workload:
  - {at: 4900ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 5400ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 5900ms, attach: {network: green, perHost: 1}}
  - {at: 6400ms, attach: {network: blue, perHost: 2}}
  - {at: 7400ms, every: 7s, until: 93s, churn: {network: blue, fraction: 13%}}
  - {at: 25100ms, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 15900ms, partition: [[1, 3], [2, 3]]}
  - {at: 15543ms, leave: {hosts: [3]}}
  - {at: 25786ms, for: 9600ms, partition: [[2, 3], [1, 3]]}
  - {at: 27443ms, join: {hosts: [3]}}
  - {at: 30491ms, for: 21700ms, partition: [[2], [1, 3]]}
  - {at: 42647ms, upgrade: {hosts: [3], config: {gossip: {gossipInterval: 100ms, syncInterval: 10s}}}}
  - {at: 53249ms, for: 5700ms, block: {between: [[3], [1, 2]], protocol: udp}}
  - {at: 62154ms, upgrade: {hosts: [3], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 67944ms, for: 7600ms, loss: {hosts: [1], rate: 40%}}
  - {at: 73466ms, leave: {hosts: [3]}}
  - {at: 75666ms, join: {hosts: [3]}}
expect:
  convergedWithin: 1m
  invariants: all
