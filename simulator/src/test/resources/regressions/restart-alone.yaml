description: "INV-NET-4: a restarted agent removed its paths while all other agents were down."
seed: 1
duration: 100s
hosts: 3
workload:
  - {at: 6500ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 7500ms, attach: {network: blue, perHost: 1}}
faults:
  - {at: 32s, for: 58s, crash: {hosts: [2, 3]}}
  - {at: 33s, for: 1s, crash: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
