name: unlabelled-split
description: "Replicas without the split's label take the share of an empty group, and a share of 0 gets nothing."
seed: 1
duration: 220s
hosts: 3
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, hosts: [1, 2], labels: {app: web}}}
  - {at: 4s, attach: {network: blue, hosts: [3], labels: {app: web, version: canary}}}
  - {at: 8s, createService: {name: web, network: blue, select: {app: web}}}
  - {at: 9s, splitService: {name: web, network: blue, split: "version=stable:90,canary:10"}}
  - {at: 60s, splitService: {name: web, network: blue, split: "version=stable:100,canary:0"}}
  - {at: 125s, until: 215s, failBackends: {network: blue, hosts: [1, 2]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [split-exact]
