description: "INV-NET-4: the first records of a new generation were relayed as complete."
seed: 90000007
duration: 61s
hosts: 8
network: {latency: {median: 5ms, p99: 50ms}, loss: 2.9%, reorder: 1%, mtu: 9000}
config: {gossip: {deadRetention: 1d, gossipInterval: 200ms, tombstone: 1h}, raft: {electionTimeout: 1s}, registry: {quarantine: 10m}}
workload:
  - {at: 8s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 9s, attach: {network: blue, perHost: 3}}
  - {at: 9900ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 10900ms, attach: {network: green, perHost: 1}}
  - {at: 11900ms, every: 6500ms, until: 61s, churn: {network: green, fraction: 10%}}
  - {at: 15300ms, voters: {count: 5, replaceAfter: 10m}}
  - {at: 18600ms, removeHost: {host: 7}}
  - {at: 23300ms, rotateGossipKey: {}}
faults:
  - {at: 8s, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8], config: {gossip: {gossipInterval: 200ms, syncInterval: 15s}}}}
  - {at: 17021ms, for: 10100ms, crash: {hosts: [8]}}
  - {at: 33161ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8], config: {gossip: {gossipInterval: 200ms, syncInterval: 15s}}}}
expect:
  convergedWithin: 1m
  invariants: all
