description: "INV-MEM-3: a readmitted host restarted with its clock set back, below its last generation."
seed: 13001568
duration: 76s
hosts: 6
network: {latency: {median: 2ms, p99: 4ms}, loss: 1.5%, duplicate: 0.3%, bandwidth: 1Gbit, mtu: 1500}
config: {gossip: {gossipInterval: 100ms}}
workload:
  - {at: 2300ms, createNetwork: {name: red, subnet: 10.34.0.0/22}}
  - {at: 5600ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6600ms, attach: {network: blue, perHost: 1}}
  - {at: 7600ms, every: 7500ms, until: 76s, churn: {network: blue, fraction: 38%}}
  - {at: 44800ms, removeHost: {host: 1}}
faults:
  - {at: 31243ms, corruptFile: {hosts: [1], file: endpoints, bytes: 10}}
  - {at: 34644ms, upgrade: {hosts: [1, 3, 5, 6], config: {gossip: {gossipInterval: 200ms, syncInterval: 10s}}}}
  - {at: 39609ms, for: 20s, flap: {groups: [[1, 3], [2, 4, 5, 6]], period: 7400ms}}
  - {at: 44810ms, clockJump: {hosts: [1], by: -117s}}
  - {at: 55461ms, for: 22200ms, delay: {hosts: [1], by: 1010ms}}
  - {at: 58374ms, for: 17s, fullDisk: {hosts: [1, 6]}}
expect:
  convergedWithin: 1m
  invariants: all
