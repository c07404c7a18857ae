name: frozen-hosts
description: "Hosts pause and resume, like suspended virtual machines: healthy hosts must be unaffected."
seed: 1
duration: 150s
hosts: 7
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 16s, pause: {hosts: [4]}}
  - {at: 45s, for: 3s, pause: {hosts: [5, 6]}}
  - {at: 60s, for: 25s, pause: {hosts: [1]}}
expect:
  convergedWithin: 60s
  invariants: all
