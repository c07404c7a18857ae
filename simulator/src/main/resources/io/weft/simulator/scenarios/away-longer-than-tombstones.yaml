name: away-longer-than-tombstones
description: "A host is unreachable for longer than tombstones are retained: it must still drop endpoints that were detached meanwhile."
seed: 1
duration: 350s
hosts: 5
config: {gossip: {tombstone: 1m, deadRetention: 1m}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 4}}
  - {at: 10s, every: 2s, until: 240s, churn: {network: blue, fraction: 20%}}
faults:
  - {at: 30s, for: 200s, isolate: {hosts: [5]}}
expect:
  convergedWithin: 60s
  invariants: all
