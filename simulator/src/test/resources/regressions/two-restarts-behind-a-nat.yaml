description: "INV-NET-4: two restarts of a host behind a NAT added up to a change of encapsulation."
seed: 1075
duration: 55s
hosts:
  - {name: h1}
  - {name: h2}
  - {name: h3}
  - {name: h4}
  - {name: h5}
  - {name: h6, config: {relay: {enabled: "false"}}}
  - {name: h7}
  - {name: h8, config: {relay: {enabled: "false"}}}
  - {name: h9, config: {relay: {enabled: "false"}}}
network: {latency: {median: 200us, p99: 800us}, loss: 0.1%, bandwidth: 100Mbit, mtu: 9000}
nats:
  - {hosts: [6, 7], ports: preserved, double: false, udp: true, timeout: 10s}
  - {hosts: [8], ports: random, double: false, udp: true, timeout: 30s}
  - {hosts: [9], ports: random, double: false, udp: true, timeout: 2m}
config: {gossip: {datagramBudget: "600B", deadRetention: 1d, gossipNodes: 4, reconnectMax: 3s, tombstone: 1h}, raft: {electionTimeout: 1s}}
workload:
  - {at: 3s, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 4s, attach: {network: green, perHost: 3}}
  - {at: 7400ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 8400ms, every: 1800ms, until: 53s, move: {network: gold, addresses: 2}}
  - {at: 9400ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 10400ms, attach: {network: blue, perHost: 1}}
faults:
  - {at: 8s, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 300ms, syncInterval: 5s}}}}
  - {at: 16548ms, address: {host: 8, to: 10.0.200.1}}
  - {at: 23700ms, rebind: {hosts: [9]}}
  - {at: 27426ms, for: 13100ms, partition: [[3, 5, 6, 9], [1, 2, 4, 5, 7, 8]]}
expect:
  convergedWithin: 1m
  invariants: all
