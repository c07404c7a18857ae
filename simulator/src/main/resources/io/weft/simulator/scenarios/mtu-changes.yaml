name: mtu-changes
description: "A path narrows silently and widens again: the MTU follows both ways."
seed: 1
duration: 100s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 50s, mtu: {hosts: [2], to: 1420}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [mtu-lowered, mtu-raised]
