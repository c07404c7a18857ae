name: names-move
description: "A host misses the move of an address, and the agent of its former owner stops."
seed: 1
duration: 100s
hosts: 5
config: {registry: {quarantine: 10s}}
workload:
  - {at: 2s, voters: {hosts: [1, 2, 3]}}
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 4s, attach: {network: blue, dns: true}}
  - {at: 6s, every: 1s, until: 70s, move: {network: blue, addresses: 8}}
faults:
  - {at: 25s, for: 30s, isolate: {hosts: [4]}}
  - {at: 45s, crash: {hosts: [5]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [names-kept, reserved-moved]
