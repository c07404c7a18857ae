description: "INV-MEM-5: a voter that had just returned left the voters."
seed: 72000734
duration: 107s
hosts: 3
network: {latency: {median: 10ms, p99: 100ms}, loss: 1.2%, reorder: 5%, mtu: 9000}
config: {gossip: {gossipInterval: 200ms, gossipNodes: 2, syncInterval: 3s}}
workload:
  - {at: 2700ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 2900ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 3700ms, attach: {network: blue, perHost: 3}}
  - {at: 3900ms, attach: {network: green, perHost: 1}}
  - {at: 4700ms, every: 7s, until: 107s, churn: {network: blue, fraction: 25%}}
  - {at: 4900ms, every: 1500ms, until: 107s, churn: {network: green, fraction: 35%}}
  - {at: 95100ms, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 8s, ring: {}}
  - {at: 12210ms, for: 13500ms, reorder: {hosts: [3], rate: 30%}}
  - {at: 16326ms, for: 9800ms, loss: {hosts: [3], rate: 55%}}
  - {at: 18615ms, for: 16900ms, flap: {groups: [[1], [2, 3]], period: 2300ms}}
  - {at: 22480ms, for: 9300ms, pause: {hosts: [2, 3]}}
  - {at: 25978ms, for: 5100ms, reorder: {hosts: [2, 3], rate: 44%}}
  - {at: 29341ms, for: 16800ms, ring: {}}
  - {at: 32275ms, clockJump: {hosts: [2], by: -99s}}
  - {at: 35437ms, for: 12900ms, ring: {}}
  - {at: 37923ms, for: 700ms, partition: [[1, 3], [2, 3]]}
  - {at: 43168ms, for: 28900ms, isolate: {hosts: [2]}}
  - {at: 47751ms, for: 22700ms, loss: {hosts: [2], rate: 78%}}
  - {at: 52495ms, for: 25200ms, ring: {}}
  - {at: 55286ms, for: 19900ms, flap: {groups: [[1, 2], [3]], period: 7300ms}}
  - {at: 58539ms, clockJump: {hosts: [1], by: 114s}}
  - {at: 61339ms, corruptFile: {hosts: [1], file: endpoints, bytes: 2}}
  - {at: 63435ms, corruptFile: {hosts: [1], file: endpoints, bytes: 10}}
  - {at: 65889ms, clockJump: {hosts: [1], by: 39s}}
  - {at: 68242ms, for: 700ms, fullDisk: {hosts: [2]}}
  - {at: 73479ms, for: 8300ms, reorder: {hosts: [2, 3], rate: 18%}}
  - {at: 75565ms, for: 10100ms, pause: {hosts: [1]}}
  - {at: 77936ms, clockJump: {hosts: [2, 3], by: -75s}}
  - {at: 80516ms, wipe: {hosts: [1]}}
  - {at: 84980ms, clockJump: {hosts: [1], by: 55s}}
expect:
  convergedWithin: 1m
  invariants: all
