description: "INV-NET-1: a tunnel key offer whose response was lost was repeated and rejected as stale."
seed: 93001667
duration: 92s
hosts: 9
network: {latency: {median: 10ms, p99: 100ms}, loss: 2.5%, reorder: 3%, mtu: 1500}
config: {gossip: {datagramBudget: "1400B", probeInterval: 1s, reconnectMax: 10s}, raft: {electionTimeout: 1s}, registry: {quarantine: 10s}}
workload:
  - {at: 5500ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6500ms, attach: {network: blue, perHost: 3}}
  - {at: 7500ms, every: 5s, until: 92s, churn: {network: blue, fraction: 24%}}
  - {at: 7900ms, every: 1741ms, until: 92s, contend: {networks: 3, users: 4}}
  - {at: 10s, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 11s, attach: {network: green, perHost: 1}}
  - {at: 12s, every: 6s, until: 92s, churn: {network: green, fraction: 12%}}
  - {at: 40400ms, rotateTunnelKeys: {}}
  - {at: 66400ms, rotateTunnelKeys: {}}
faults:
  - {at: 8s, for: 17900ms, loss: {hosts: [5], rate: 77%}}
  - {at: 9450ms, for: 1100ms, loss: {hosts: [4, 7, 9], rate: 46%}}
  - {at: 12258ms, for: 16500ms, isolate: {hosts: [8, 9]}}
  - {at: 14949ms, for: 10400ms, ring: {}}
  - {at: 16295ms, for: 24800ms, ring: {}}
  - {at: 17714ms, address: {host: 9, to: 10.0.200.1}}
  - {at: 19693ms, for: 10400ms, clockDrift: {hosts: [5], rate: 1.02}}
  - {at: 22329ms, for: 21700ms, isolate: {hosts: [5, 6]}}
  - {at: 24668ms, for: 7s, ring: {}}
  - {at: 26748ms, for: 23200ms, clockDrift: {hosts: [1, 8], rate: 1.02}}
  - {at: 29148ms, for: 20500ms, ring: {}}
  - {at: 31087ms, for: 21900ms, clockDrift: {hosts: [3, 4], rate: 1.04}}
  - {at: 32404ms, address: {host: 7, to: 10.0.200.2}}
  - {at: 33462ms, for: 5700ms, clockDrift: {hosts: [2], rate: 1.05}}
  - {at: 34694ms, for: 1s, clockDrift: {hosts: [8], rate: 0.97}}
  - {at: 37431ms, address: {host: 5, to: 10.0.200.3}}
  - {at: 38882ms, for: 28300ms, loss: {hosts: [1, 5, 6, 8], rate: 29%}}
  - {at: 40732ms, for: 24600ms, clockDrift: {hosts: [6], rate: 0.99}}
  - {at: 42503ms, for: 27100ms, loss: {hosts: [8], rate: 53%}}
  - {at: 45389ms, for: 18100ms, loss: {hosts: [6], rate: 32%}}
  - {at: 47142ms, for: 12400ms, clockDrift: {hosts: [3, 6], rate: 1.02}}
  - {at: 48753ms, address: {host: 5, to: 10.0.200.4}}
  - {at: 50539ms, address: {host: 2, to: 10.0.200.5}}
  - {at: 53307ms, address: {host: 4, to: 10.0.200.6}}
  - {at: 55236ms, for: 11900ms, ring: {}}
  - {at: 57665ms, address: {host: 2, to: 10.0.200.7}}
  - {at: 59703ms, address: {host: 8, to: 10.0.200.8}}
  - {at: 61306ms, address: {host: 2, to: 10.0.200.9}}
  - {at: 63630ms, for: 17500ms, clockDrift: {hosts: [9], rate: 1.04}}
  - {at: 66541ms, for: 15100ms, isolate: {hosts: [7]}}
  - {at: 67889ms, for: 2400ms, clockDrift: {hosts: [6], rate: 0.96}}
  - {at: 70087ms, for: 3300ms, isolate: {hosts: [4, 5, 8]}}
  - {at: 71535ms, for: 8400ms, clockDrift: {hosts: [5], rate: 1.05}}
  - {at: 73908ms, for: 6s, loss: {hosts: [5], rate: 19%}}
  - {at: 75427ms, address: {host: 8, to: 10.0.200.10}}
  - {at: 78159ms, for: 3800ms, loss: {hosts: [1], rate: 77%}}
  - {at: 79208ms, for: 900ms, loss: {hosts: [8], rate: 13%}}
  - {at: 81973ms, for: 600ms, isolate: {hosts: [7]}}
expect:
  convergedWithin: 1m
  invariants: all
