description: "INV-IPAM-2: a follower with a fast wall clock used that clock once elected."
seed: 3
duration: 200s
hosts: 5
config: {registry: {quarantine: 60s}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 28s, attach: {network: blue, perHost: 1, hosts: [1, 2, 3, 5]}}
  - {at: 60s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 70s, createNetwork: {name: red, subnet: 10.34.0.0/16}}
  - {at: 130s, attach: {network: blue, perHost: 1, hosts: [4]}}
faults:
  - {at: 14s, join: {hosts: [4, 5]}}
  - {at: 40s, clockJump: {hosts: [3], by: 30m}}
  - {at: 45s, for: 1s, crash: {hosts: [3]}}
  - {at: 100s, leave: {hosts: [5]}}
  - {at: 110s, for: 10s, crash: {hosts: [2]}}
  - {at: 110s, for: 1s, crash: {hosts: [1]}}
expect:
  convergedWithin: 60s
  invariants: all
