name: registry-contended
description: "Six clients create and remove the same two networks while voters are partitioned, paused and power-cycled: the history must be linearizable."
seed: 1
duration: 120s
hosts: 5
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, mtu: 1500}
workload:
  - {at: 8s, every: 400ms, until: 100s, contend: {networks: 2, users: 6}}
faults:
  - {at: 15s, for: 12s, isolate: {hosts: [1]}}
  - {at: 30s, for: 12s, partition: [[1, 2], [3, 4, 5]]}
  - {at: 45s, for: 6s, crash: {hosts: [1, 2], loseUnsynced: true}}
  - {at: 55s, for: 10s, pause: {hosts: [3]}}
  - {at: 70s, for: 15s, flap: {groups: [[1, 2, 3], [4, 5]], period: 3s}}
  - {at: 88s, for: 5s, crash: {hosts: [1, 2, 3, 4, 5], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [answers-in-order, leader-changed]
