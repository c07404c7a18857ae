name: leaves-unheard
description: "A host releases its blocks and is partitioned before the confirmation arrives: it must not assign addresses from them."
seed: 1
duration: 90s
hosts: 5
config: {registry: {quarantine: 10s}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 44s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 45s, attach: {network: blue, perHost: 2, hosts: [5]}}
faults:
  - {at: 19500ms, for: 40s, delay: {hosts: [5], by: 2s}}
  - {at: 20s, leave: {hosts: [5]}}
  # Host 5 sends the release at about 25 s. The partition must start after the release reaches the
  # leader (27 s) and before the confirmation returns (29 s). host-left shows that it committed.
  - {at: 28s, for: 32s, isolate: {hosts: [5]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [minority-refused, host-left]
