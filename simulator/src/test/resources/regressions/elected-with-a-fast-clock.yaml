description: "INV-IPAM-2: a voter with a fast wall clock was elected before it saw a leader."
seed: 908252
duration: 93s
hosts: 6
network: {latency: {median: 5ms, p99: 50ms}, loss: 2.2%, duplicate: 1.6%, bandwidth: 100Mbit, mtu: 1500}
config: {gossip: {deadRetention: 1m, reconnectMax: 3s}, registry: {quarantine: 30s}}
workload:
  - {at: 7800ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 8800ms, attach: {network: blue, perHost: 3}}
  - {at: 9800ms, every: 2500ms, until: 93s, churn: {network: blue, fraction: 16%}}
faults:
  - {at: 8s, upgrade: {hosts: [2, 5], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 10747ms, upgrade: {hosts: [5], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 14066ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 17717ms, clockJump: {hosts: [1], by: 23s}}
  - {at: 22674ms, upgrade: {hosts: [1, 3], config: {gossip: {gossipInterval: 200ms, syncInterval: 10s}}}}
  - {at: 26080ms, clockJump: {hosts: [1, 3], by: 51s}}
  - {at: 30635ms, for: 22200ms, partition: [[2, 3], [1, 3, 4, 5, 6]]}
  - {at: 32447ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 34965ms, for: 20100ms, block: {between: [[1, 3], [2, 4, 5, 6]], protocol: tcp}}
  - {at: 36918ms, leave: {hosts: [5]}}
  - {at: 37618ms, join: {hosts: [5]}}
  - {at: 41493ms, clockJump: {hosts: [4], by: 109s}}
  - {at: 45891ms, for: 10500ms, duplicate: {hosts: [3], rate: 11%}}
  - {at: 50225ms, clockJump: {hosts: [4], by: -13s}}
  - {at: 54364ms, leave: {hosts: [5]}}
  - {at: 57080ms, for: 5700ms, duplicate: {hosts: [4], rate: 31%}}
  - {at: 57264ms, join: {hosts: [5]}}
  - {at: 59492ms, clockJump: {hosts: [3], by: -17s}}
  - {at: 62765ms, for: 800ms, duplicate: {hosts: [6], rate: 18%}}
  - {at: 66061ms, for: 20s, block: {between: [[1, 4], [2, 3, 5, 6]], protocol: tcp}}
  - {at: 70609ms, for: 7725ms, isolate: {hosts: [4]}}
  - {at: 72921ms, for: 4800ms, isolate: {hosts: [2]}}
  - {at: 73184ms, for: 2575ms, isolate: {hosts: [6]}}
  - {at: 73721ms, for: 4800ms, isolate: {hosts: [1]}}
  - {at: 74521ms, for: 1600ms, isolate: {hosts: [5]}}
  - {at: 75321ms, for: 1600ms, isolate: {hosts: [3]}}
  - {at: 76331ms, for: 3665ms, isolate: {hosts: [4]}}
  - {at: 77064ms, for: 1466ms, isolate: {hosts: [5]}}
  - {at: 77797ms, for: 1466ms, isolate: {hosts: [6]}}
  - {at: 78947ms, leave: {hosts: [5]}}
  - {at: 80947ms, join: {hosts: [5]}}
  - {at: 82069ms, for: 4500ms, partition: [[1, 2, 4, 5, 6], [3, 5]]}
  - {at: 86770ms, clockJump: {hosts: [1], by: -94s}}
  - {at: 89814ms, for: 1100ms, partition: [[1, 4, 6], [2, 3, 5, 6]]}
expect:
  convergedWithin: 1m
  invariants: all
