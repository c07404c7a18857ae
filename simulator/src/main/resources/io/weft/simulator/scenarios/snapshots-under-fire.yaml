name: snapshots-under-fire
description: "Log compaction, snapshot transfers and voter changes under random faults."
seed: 2
duration: 100s
hosts: 5
network: {latency: {median: 2ms, p99: 40ms}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 8s, every: 400ms, until: 90s, contend: {networks: 2, users: 3, ballast: 1500}}
  - {at: 30s, attach: {network: blue, perHost: 1}}
  - {at: 45s, voters: {count: 5}}
  - {at: 70s, voters: {hosts: [3, 4, 5]}}
faults:
  - {at: 15s, until: 90s, random: {every: 6s, kinds: [crash, partition, oneWay, bridge, pause, slowDisk, fullDisk]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [answers-in-order, snapshot-restored]
