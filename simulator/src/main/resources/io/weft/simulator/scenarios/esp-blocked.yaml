name: esp-blocked
description: "A firewall drops IP protocol 50: the tunnels fall back to UDP."
seed: 1
duration: 100s
hosts: 3
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 50s, block: {between: [[1], [2, 3]], protocol: esp}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [esp-fallback]
