description: "INV-NET-4: a restarted agent removed the path to a host whose agent was down after 45 s."
seed: 343387414584
duration: 100s
hosts: 3
workload:
  - {at: 6500ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 7500ms, attach: {network: blue, perHost: 1}}
faults:
  - {at: 32s, crash: {hosts: [2]}}
  - {at: 40s, for: 1s, crash: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
