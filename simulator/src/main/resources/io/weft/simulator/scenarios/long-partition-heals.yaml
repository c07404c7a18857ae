name: long-partition-heals
description: "A ten-minute partition outlasts the retention of departed members: the two sides must still reconnect."
seed: 1
duration: 700s
hosts: 4
config: {gossip: {deadRetention: 1m, tombstone: 1m}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 600s, partition: [[1, 2], [3, 4]]}
expect:
  convergedWithin: 60s
  invariants: all
