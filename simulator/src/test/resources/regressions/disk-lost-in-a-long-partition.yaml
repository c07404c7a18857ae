description: "INV-MEM-5: a long-isolated voter was dropped without a replacement, which left the registry on one disk."
seed: 564751027940
duration: 60s
hosts: 5
workload:
  - {at: 5s, voters: {count: 3, replaceAfter: 20s}}
  - {at: 6s, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 7s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 10s, for: 45s, partition: [[1, 5], [2, 3, 4]]}
  - {at: 50s, wipe: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
