description: "INV-MEM-5: the only voter took its partitioned peer for gone, and left with the registry."
seed: 1
duration: 60s
hosts: 2
faults:
  - {at: 8s, for: 40s, isolate: {hosts: [2]}}
  - {at: 25s, leave: {hosts: [1]}}
expect: {convergedWithin: 1m}
