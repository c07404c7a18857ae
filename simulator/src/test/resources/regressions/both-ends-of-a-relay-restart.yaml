name: both-ends-of-a-relay-restart
description: "Both agents forgot the detour, and sent with their new keys on the blocked direct path (INV-NET-4)."
seed: 1
duration: 25s
hosts: 3
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 6s, for: 19s, block: {between: [[1], [3]], protocol: udp}}
  - {at: 15s, for: 2s, crash: {hosts: [1, 3]}}
expect: {convergedWithin: 60s, invariants: all}
