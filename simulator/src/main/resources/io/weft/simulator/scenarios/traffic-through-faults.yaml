name: traffic-through-faults
description: "Endpoint traffic is captured and replayed under faults of every kind, and verified by the chaos suite's checkers."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 12s, traffic: {network: blue}}
  - {at: 40s, rotateTunnelKeys: {}}
faults:
  - {at: 20s, until: 80s, random: {every: 15s}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [traffic-healed]
