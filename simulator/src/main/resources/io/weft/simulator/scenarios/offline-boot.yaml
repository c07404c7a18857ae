name: offline-boot
description: "A host boots before its network: containers start from its stored lease, and tunnels follow."
seed: 1
duration: 70s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 26s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 40s, isolate: {hosts: [1]}}
  - {at: 20s, for: 5s, crash: {hosts: [1], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  servedWithin: 10s
  invariants: all
  sometimes: [started-offline, attached-offline]
