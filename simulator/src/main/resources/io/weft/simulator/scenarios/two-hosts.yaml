name: two-hosts
description: "One voter and a standby: each works while the other is down, and a reinstalled standby gets the CA key."
seed: 1
duration: 90s
hosts: 2
workload:
  - {at: 4s, voters: {count: 1, replaceAfter: 20s}}
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 20s, attach: {network: blue, perHost: 1, hosts: [2]}}
  - {at: 50s, attach: {network: blue, perHost: 1, hosts: [1]}}
  - {at: 80s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 15s, for: 20s, crash: {hosts: [1], loseUnsynced: true}}
  - {at: 45s, for: 15s, crash: {hosts: [2], loseUnsynced: true}}
  - {at: 70s, wipe: {hosts: [2]}}
expect:
  convergedWithin: 60s
  servedWithin: 5s
  invariants: all
  sometimes: [standby-appointed, standby-replaced]
