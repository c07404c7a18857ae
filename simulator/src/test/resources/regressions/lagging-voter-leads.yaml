description: "INV-IPAM-2: a voter that was catching up took an old entry's time for the present."
seed: 1
duration: 480s
hosts: 5
config: {registry: {quarantine: 60s}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 28s, attach: {network: blue, perHost: 1, hosts: [1, 2, 3, 5]}}
  - {at: 45s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 392s, attach: {network: blue, perHost: 1, hosts: [4]}}
faults:
  - {at: 14s, join: {hosts: [4, 5]}}
  - {at: 40s, for: 290s, crash: {hosts: [3]}}
  - {at: 345s, for: 10s, crash: {hosts: [2]}}
  - {at: 345s, for: 1s, crash: {hosts: [1]}}
  - {at: 365s, leave: {hosts: [5]}}
  - {at: 375s, for: 60s, crash: {hosts: [3]}}
  - {at: 377s, for: 3s, crash: {hosts: [1, 2]}}
expect:
  convergedWithin: 60s
  invariants: all
