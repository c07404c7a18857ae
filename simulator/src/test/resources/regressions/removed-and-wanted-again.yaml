description: "INV-MEM-5: a voter removed and wanted again during a pause never noticed that it had to rejoin."
seed: 1
duration: 70s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 31s, removeHost: {host: 2}}
faults:
  - {at: 20s, for: 35200ms, pause: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
