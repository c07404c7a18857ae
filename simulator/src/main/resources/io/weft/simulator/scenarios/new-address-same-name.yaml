name: new-address-same-name
description: "Hosts return with the same name and a new address, sometimes while others are down: all peers must accept them."
seed: 1
duration: 120s
hosts: 5
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, address: {host: 4, to: 10.0.0.44}}
  - {at: 35s, for: 20s, isolate: {hosts: [5]}}
  - {at: 40s, address: {host: 3, to: 10.0.0.43}}
  - {at: 60s, address: {host: 1, to: 10.0.0.41}}
expect:
  convergedWithin: 60s
  invariants: all
