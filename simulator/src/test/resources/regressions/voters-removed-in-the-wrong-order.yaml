description: "INV-MEM-5: a demoted voter went before a departing one, which then took the quorum with it."
seed: 2133
duration: 66s
hosts: 3
network: {latency: {median: 10ms, p99: 40ms}, duplicate: 1.2%, mtu: 9000}
config: {gossip: {probeInterval: 1500ms, reconnectMax: 3s, syncInterval: 15s, tombstone: 1m}, registry: {quarantine: 10m}}
workload:
  - {at: 3s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 4s, attach: {network: green, perHost: 3}}
  - {at: 5s, every: 5500ms, until: 66s, churn: {network: green, fraction: 46%}}
  - {at: 8400ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 9400ms, attach: {network: blue, perHost: 2}}
  - {at: 10400ms, every: 4s, until: 66s, churn: {network: blue, fraction: 6%}}
faults:
  - {at: 8s, for: 12400ms, crash: {hosts: [2, 3], loseUnsynced: true, tornWrite: true}}
  - {at: 16626ms, for: 6300ms, partition: [[1, 3], [2]], oneWay: true}
  - {at: 31636ms, for: 19700ms, partition: [[1, 3], [2, 3]]}
  - {at: 39082ms, leave: {hosts: [3]}}
  - {at: 46182ms, join: {hosts: [3]}}
  - {at: 54014ms, address: {host: 2, to: 10.0.200.1}}
expect:
  convergedWithin: 1m
  invariants: all
