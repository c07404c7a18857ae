name: deaf-host
description: "One of nine hosts intermittently loses most of its packets: membership must stabilize, which it does not with plain SWIM."
seed: 1
duration: 180s
hosts: 9
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 20s, loss: {hosts: [9], rate: 80%}}
  - {at: 60s, for: 20s, loss: {hosts: [9], rate: 80%}}
  - {at: 100s, for: 20s, loss: {hosts: [9], rate: 80%}}
expect:
  convergedWithin: 60s
  invariants: all
