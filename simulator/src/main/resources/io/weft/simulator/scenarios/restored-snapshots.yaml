name: restored-snapshots
description: "Hosts, voters among them, return one at a time from old snapshots of their disks."
seed: 1
duration: 120s
hosts: 4
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 4s, churn: {network: blue, fraction: 20%}}
  - {at: 115s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 5500ms, snapshot: {hosts: [1, 2]}}
  - {at: 15s, snapshot: {hosts: [3, 4]}}
  - {at: 25s, restore: {hosts: [1]}}
  - {at: 50s, restore: {hosts: [2]}}
  - {at: 75s, restore: {hosts: [3]}}
  - {at: 100s, restore: {hosts: [4]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [disk-restored]
