name: address-moves
description: "Reserved addresses move between hosts during partitions, pauses and crashes: each has at most one holder and can be reassigned."
seed: 1
duration: 120s
hosts: 5
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, mtu: 1500}
workload:
  - {at: 8s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 10s, attach: {network: blue, perHost: 1}}
  - {at: 12s, every: 700ms, until: 110s, move: {network: blue, addresses: 3}}
faults:
  - {at: 20s, for: 12s, isolate: {hosts: [2]}}
  - {at: 36s, for: 12s, partition: [[1, 2], [3, 4, 5]]}
  - {at: 52s, for: 4s, crash: {hosts: [1, 2], loseUnsynced: true}}
  - {at: 60s, for: 10s, pause: {hosts: [3]}}
  - {at: 74s, for: 15s, flap: {groups: [[1, 2, 3], [4, 5]], period: 3s}}
  - {at: 92s, every: 4s, until: 108s, for: 2s, crash: {hosts: [leader]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [leader-changed, reserved-moved]
