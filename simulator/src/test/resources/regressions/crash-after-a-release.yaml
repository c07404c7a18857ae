description: "INV-IPAM-2: a finished release was saved before the replica, so a restart brought the lease back."
seed: 4
duration: 20s
hosts: 2
workload:
  - {at: 3s, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 4s, every: 2s, until: 18s, move: {network: gold, addresses: 1}}
faults:
  - {at: 6100ms, for: 1s, fullDisk: {hosts: [2]}}
  - {at: 6100ms, for: 1s, crash: {hosts: [2]}}
  - {at: 6100ms, for: 12s, isolate: {hosts: [2]}}
expect: {convergedWithin: 1m}
