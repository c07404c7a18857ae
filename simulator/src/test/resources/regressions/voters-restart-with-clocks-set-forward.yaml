description: "INV-IPAM-2: all voters restarted, and the next leader used its own wall clock."
seed: 1
duration: 60s
hosts: 5
config: {registry: {quarantine: 30s}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, perHost: 1, hosts: [1, 2, 3, 4]}}
  - {at: 27s, attach: {network: blue, perHost: 1, hosts: [5]}}
faults:
  - {at: 10s, leave: {hosts: [4]}}
  - {at: 14s, clockJump: {hosts: [1, 2, 3], by: 100s}}
  - {at: 15s, for: 2s, crash: {hosts: [1, 2, 3]}}
  - {at: 22s, join: {hosts: [5]}}
expect:
  convergedWithin: 60s
  invariants: all
