name: restart-on-full-disk
description: "Every disk fills up and two agents restart: traffic continues, and writes resume with the space."
seed: 1
duration: 70s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 12s, traffic: {network: blue}}
  - {at: 22s, createNetwork: {name: red, subnet: 10.33.0.0/16}}
  - {at: 60s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 20s, for: 25s, fullDisk: {hosts: [1, 2, 3]}}
  - {at: 30s, for: 1s, crash: {hosts: [1, 3]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [started-on-full-disk, disk-write-failed, raft-log-failed]
