name: registry-compacted
description: "Heavy writes trigger log compaction: a lagging voter catches up from a snapshot, and all voters restart from one."
seed: 1
duration: 100s
hosts: 3
workload:
  - {at: 8s, every: 300ms, until: 95s, contend: {networks: 2, users: 4, ballast: 1500}}
faults:
  - {at: 15s, for: 40s, crash: {hosts: [2], loseUnsynced: true}}
  - {at: 65s, for: 3s, crash: {hosts: [leader]}}
  - {at: 80s, for: 3s, crash: {hosts: [1, 2, 3], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [answers-in-order, snapshot-restored]
