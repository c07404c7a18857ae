name: canary-split
description: "A split keeps its shares while replicas start, fail and are cut off."
seed: 1
duration: 190s
hosts: 3
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, hosts: [1], labels: {app: web}}}
  - {at: 4s, attach: {network: blue, hosts: [2], labels: {app: web, version: stable}}}
  - {at: 4s, attach: {network: blue, hosts: [3], labels: {app: web, version: canary}}}
  - {at: 8s, createService: {name: web, network: blue, select: {app: web}}}
  - {at: 9s, splitService: {name: web, network: blue, split: "version=stable:90,canary:10"}}
  - {at: 12s, attach: {network: blue, hosts: [1, 2], labels: {app: web, version: stable}}}
  - {at: 55s, until: 95s, failBackends: {network: blue, hosts: [3]}}
  - {at: 100s, splitService: {name: web, network: blue, split: "version=stable:0,canary:100"}}
faults:
  - {at: 105s, for: 40s, partition: [[1, 2], [3]]}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [split-exact, backend-avoided]
