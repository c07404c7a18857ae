name: tunnel-key-rotation
description: "All tunnels rekey at once during partitions and crashes: the rotation must lose no frames."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 15s, rotateTunnelKeys: {}}
  - {at: 16s, rotateTunnelKeys: {}}
  - {at: 31s, rotateTunnelKeys: {}}
  - {at: 60s, rotateTunnelKeys: {}}
faults:
  - {at: 30s, for: 20s, isolate: {hosts: [4]}}
  - {at: 59s, for: 10s, crash: {hosts: [5]}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [tunnel-rekeyed]
