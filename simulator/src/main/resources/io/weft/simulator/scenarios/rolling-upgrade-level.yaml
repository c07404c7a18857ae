name: rolling-upgrade-level
description: "Hosts go from feature level 7 to 8 under churn, with one rollback; the cluster follows the last host."
seed: 1
duration: 70s
hosts: 5
config: {maxFeatureLevel: 7}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, upgrade: {hosts: [1, 2, 3, 4], config: {maxFeatureLevel: 8}}}
  - {at: 35s, upgrade: {hosts: [2], config: {maxFeatureLevel: 7}}}
  - {at: 40s, upgrade: {hosts: [5, 2], config: {maxFeatureLevel: 8}}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [feature-level-raised]
