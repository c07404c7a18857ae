description: "INV-SEC-3: a plan for services released a key message whose association was only in the next plan."
seed: 320002025
duration: 10s
hosts: 3
network: {latency: {median: 5ms, p99: 20ms}, loss: 1.7%, mtu: 1500}
config: {gossip: {deadRetention: 1d, gossipInterval: 100ms, reconnectMax: 10s}, mesh: {fullMeshLimit: 2, tunnelIdle: 10s}}
workload:
  - {at: 5100ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 6100ms, attach: {network: green, perHost: 3}}
  - {at: 6400ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 8900ms, createService: {network: gold, name: job, select: {app: job}, algorithm: source-hash, healthInterval: 5s, maxFails: 3, ejectTime: 10m}}
  - {at: 9200ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 10s, advertiseRoute: {network: gold, subnet: 192.0.2.0/24, hosts: [2], metric: 100}}
expect:
  convergedWithin: 1m
  invariants: all
