description: "INV-MEM-5: a leader kept counting a removed voter, because its configuration was ahead of its log."
seed: 616200277860
duration: 105s
hosts: 3
network: {latency: {median: 5ms, p99: 20ms}, loss: 0.8%, duplicate: 1.1%, reorder: 3%, mtu: 1400}
config: {gossip: {datagramBudget: "1200B", deadRetention: 1d, gossipInterval: 400ms, probeInterval: 1s, suspicionMultiplier: 4, syncInterval: 10s}, raft: {electionTimeout: 2s}}
workload:
  - {at: 3s, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 4s, attach: {network: green, perHost: 3}}
  - {at: 5s, every: 3500ms, until: 105s, churn: {network: green, fraction: 17%}}
  - {at: 7800ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8800ms, attach: {network: blue, perHost: 2}}
  - {at: 10s, createNetwork: {name: red, subnet: 10.34.0.0/16}}
  - {at: 11s, attach: {network: red, perHost: 3}}
faults:
  - {at: 8s, for: 9s, partition: [[1, 3], [2]]}
  - {at: 10733ms, for: 3250ms, isolate: {hosts: [3]}}
  - {at: 12358ms, for: 3250ms, isolate: {hosts: [1]}}
  - {at: 12987ms, for: 18800ms, partition: [[1, 3], [2, 3]]}
  - {at: 14584ms, for: 6500ms, clockDrift: {hosts: [2, 3], rate: 1}}
  - {at: 16582ms, for: 3600ms, clockDrift: {hosts: [3], rate: 1.02}}
  - {at: 17740ms, for: 6700ms, partition: [[1, 3], [1, 2]]}
  - {at: 20564ms, for: 26800ms, partition: [[1, 2], [3]]}
  - {at: 22786ms, for: 9900ms, partition: [[1], [2, 3]]}
  - {at: 25366ms, leave: {hosts: [1]}}
  - {at: 28032ms, for: 25200ms, partition: [[3], [1, 2]]}
  - {at: 29063ms, for: 13400ms, flap: {groups: [[2], [1, 3]], period: 1500ms}}
  - {at: 31201ms, for: 11800ms, duplicate: {hosts: [2], rate: 25%}}
  - {at: 33887ms, for: 6800ms, partition: [[2], [1, 3]]}
  - {at: 35817ms, for: 8900ms, duplicate: {hosts: [2], rate: 11%}}
  - {at: 37091ms, for: 3s, ring: {}}
  - {at: 38667ms, for: 22700ms, ring: {}}
  - {at: 41266ms, join: {hosts: [1]}}
  - {at: 41361ms, leave: {hosts: [1]}}
  - {at: 42363ms, for: 20400ms, delay: {hosts: [2], by: 930ms}}
  - {at: 43379ms, for: 7100ms, clockDrift: {hosts: [2], rate: 1.03}}
  - {at: 45717ms, for: 25100ms, partition: [[1, 3], [1, 2]]}
  - {at: 47287ms, for: 3500ms, reorder: {hosts: [3], rate: 37%}}
  - {at: 49674ms, for: 26400ms, duplicate: {hosts: [2], rate: 28%}}
  - {at: 51545ms, for: 9300ms, reorder: {hosts: [1], rate: 43%}}
  - {at: 52971ms, for: 2200ms, flap: {groups: [[1, 3], [2]], period: 4500ms}}
  - {at: 55971ms, for: 11800ms, loss: {hosts: [1, 2], rate: 39%}}
  - {at: 57061ms, join: {hosts: [1]}}
  - {at: 58693ms, for: 3200ms, flap: {groups: [[3], [1, 2]], period: 1200ms}}
  - {at: 59817ms, for: 16200ms, clockDrift: {hosts: [1, 2], rate: 1.04}}
  - {at: 62106ms, for: 11300ms, partition: [[1, 2], [2, 3]]}
  - {at: 63490ms, for: 14500ms, loss: {hosts: [3], rate: 67%}}
  - {at: 64582ms, for: 22100ms, partition: [[1, 2], [3]]}
  - {at: 67265ms, for: 18500ms, ring: {}}
  - {at: 69614ms, for: 14600ms, ring: {}}
  - {at: 71536ms, for: 14600ms, duplicate: {hosts: [3], rate: 53%}}
  - {at: 74139ms, for: 14300ms, partition: [[1], [2, 3]]}
  - {at: 77122ms, for: 15700ms, ring: {}}
  - {at: 78271ms, for: 5700ms, reorder: {hosts: [3], rate: 8%}}
  - {at: 79961ms, for: 4600ms, loss: {hosts: [3], rate: 73%}}
  - {at: 81112ms, for: 9100ms, reorder: {hosts: [1], rate: 41%}}
  - {at: 82424ms, for: 1700ms, duplicate: {hosts: [2], rate: 20%}}
  - {at: 85099ms, for: 2700ms, flap: {groups: [[1, 3], [2]], period: 2400ms}}
  - {at: 86385ms, for: 3700ms, reorder: {hosts: [2], rate: 30%}}
  - {at: 88852ms, for: 3400ms, clockDrift: {hosts: [3], rate: 1}}
  - {at: 91538ms, for: 800ms, reorder: {hosts: [3], rate: 40%}}
expect:
  convergedWithin: 1m
  invariants: all
