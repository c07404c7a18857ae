name: rekey-over-a-slow-relay
description: "After 4 s, new keys replaced working ones although the relay had not confirmed them (INV-SEC-3)."
seed: 1
duration: 36s
hosts: 3
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, perHost: 1}}
  - {at: 16s, rotateTunnelKeys: {}}
faults:
  - {at: 6s, for: 30s, partition: [[1, 2], [2, 3]]}
  - {at: 16s, for: 20s, delay: {hosts: [3], by: 3s}}
expect: {convergedWithin: 60s, invariants: all}
