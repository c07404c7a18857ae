description: "INV-IPAM-2: a leaving host was paused and still used its blocks after their quarantine."
seed: 1000651
duration: 82s
hosts: 4
network: {latency: {median: 200us, p99: 800us}, duplicate: 1.9%, reorder: 5%, mtu: 1400}
config: {gossip: {deadRetention: 1m, gossipNodes: 2, probeInterval: 1500ms, syncInterval: 15s}, raft: {electionTimeout: 1s}, registry: {quarantine: 30s}}
workload:
  - {at: 5s, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 6s, attach: {network: green, perHost: 3}}
  - {at: 9800ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 10800ms, attach: {network: blue, perHost: 3}}
  - {at: 11800ms, every: 6s, until: 82s, churn: {network: blue, fraction: 41%}}
faults:
  - {at: 8s, address: {host: 4, to: 10.0.200.1}}
  - {at: 10974ms, for: 19665ms, isolate: {hosts: [4]}}
  - {at: 14670ms, for: 1050ms, isolate: {hosts: [3]}}
  - {at: 14907ms, for: 7866ms, isolate: {hosts: [3]}}
  - {at: 15020ms, for: 350ms, isolate: {hosts: [2]}}
  - {at: 18819ms, for: 23600ms, fullDisk: {hosts: [2]}}
  - {at: 18840ms, for: 7866ms, isolate: {hosts: [2]}}
  - {at: 23278ms, for: 15700ms, block: {between: [[1, 3], [2, 4]], protocol: udp}}
  - {at: 25288ms, for: 10800ms, block: {between: [[3, 4], [1, 2]], protocol: tcp}}
  - {at: 28924ms, address: {host: 3, to: 10.0.200.2}}
  - {at: 32273ms, for: 20500ms, delay: {hosts: [1], by: 1240ms}}
  - {at: 34618ms, address: {host: 1, to: 10.0.200.3}}
  - {at: 36344ms, for: 900ms, isolate: {hosts: [2]}}
  - {at: 38578ms, leave: {hosts: [1]}}
  - {at: 41962ms, address: {host: 4, to: 10.0.200.4}}
  - {at: 44460ms, for: 26600ms, fullDisk: {hosts: [3]}}
  - {at: 48878ms, join: {hosts: [1]}}
  - {at: 48897ms, for: 25200ms, pause: {hosts: [1]}}
  - {at: 51055ms, for: 8s, isolate: {hosts: [2, 4]}}
  - {at: 53960ms, for: 5400ms, flap: {groups: [[4], [1, 2, 3]], period: 1s}}
  - {at: 55931ms, for: 16500ms, slowDisk: {hosts: [2, 4], factor: 50}}
  - {at: 57520ms, for: 1800ms, pause: {hosts: [3]}}
  - {at: 62144ms, leave: {hosts: [1]}}
  - {at: 64460ms, for: 800ms, isolate: {hosts: [1]}}
  - {at: 68578ms, for: 2700ms, isolate: {hosts: [2]}}
  - {at: 68944ms, join: {hosts: [1]}}
  - {at: 69478ms, for: 900ms, isolate: {hosts: [3]}}
  - {at: 70842ms, for: 2300ms, delay: {hosts: [2], by: 380ms}}
  - {at: 74025ms, for: 672ms, isolate: {hosts: [1]}}
  - {at: 74137ms, for: 448ms, isolate: {hosts: [2]}}
  - {at: 74249ms, for: 560ms, isolate: {hosts: [4]}}
  - {at: 74361ms, for: 112ms, isolate: {hosts: [3]}}
expect:
  convergedWithin: 1m
  invariants: all
