name: copied-disks
description: "Copies start while the original runs, is down or is isolated, and are refused; real moves succeed."
seed: 1
duration: 120s
hosts: 4
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 4s, churn: {network: blue, fraction: 20%}}
  - {at: 115s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 15s, clone: {hosts: [2]}}
  - {at: 18s, for: 4s, crash: {hosts: [2]}}
  - {at: 20s, clone: {hosts: [2]}}
  - {at: 30s, migrate: {hosts: [leader]}}
  - {at: 55s, migrate: {hosts: [4]}}
  - {at: 80s, for: 20s, isolate: {hosts: [4]}}
  - {at: 92s, clone: {hosts: [4]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [copy-refused, host-migrated]
