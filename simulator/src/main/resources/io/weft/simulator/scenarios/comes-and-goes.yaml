name: comes-and-goes
description: "One of thirteen hosts flaps every 20 s: it is held out from the third failure and rejoins once it is stable."
seed: 1
duration: 200s
hosts: 13
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, for: 140s, flap: {groups: [[13], [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]], period: 20s}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [host-failed, host-rejoined, refutation-withheld]
