name: failover-after-the-probe-burst
description: "Two failovers in a row took 30 s, because their probes had backed off before a path responded (INV-NET-6)."
seed: 752073345852
duration: 30s
hosts: 5
network: {latency: {median: 100us, p99: 1ms}, reorder: 3%, mtu: 1500}
nats:
  - {hosts: [3, 4], ports: preserved, double: false, udp: false, timeout: 2m}
  - {hosts: [5], ports: preserved, double: false, udp: true, timeout: 30s}
config: {gossip: {deadRetention: 1d, gossipInterval: 200ms, gossipNodes: 2, reconnectMax: 10s, tombstone: 1751833ms}, raft: {electionTimeout: 2s}}
workload:
  - {at: 4300ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6500ms, rotateTunnelKeys: {}}
  - {at: 6500ms, limitBandwidth: {network: blue, ingress: unlimited, egress: 500kbit}}
  - {at: 8s, declareRoute: {network: blue, subnet: 198.51.100.0/24, hosts: [5]}}
  - {at: 8500ms, limitBandwidth: {network: blue, ingress: 1gbit, egress: 1gbit}}
  - {at: 18600ms, limitBandwidth: {network: blue, ingress: 10mbit, egress: 500kbit}}
  - {at: 21600ms, attach: {network: blue, perHost: 1, hosts: [1, 2, 3, 4, 5]}}
faults:
  - {at: 13s, for: 17s, cpu: {hosts: [1, 2], cores: 0.092, shared: true}}
  - {at: 19600ms, for: 1s, crash: {hosts: [1, 2, 4, 5]}}
  - {at: 28263ms, address: {host: 5, to: 10.0.200.1}}
expect:
  convergedWithin: 1m
  invariants: all
