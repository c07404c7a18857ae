description: "INV-IPAM-2, checker bug: the quarantine starts when a release is appended, not when it commits."
seed: 601281
duration: 79s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
network: {latency: {median: 2ms, p99: 8ms}, duplicate: 2%, reorder: 4%, bandwidth: 1Gbit, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {gossipInterval: 100ms, probeInterval: 1500ms, reconnectMax: 3s, syncInterval: 10s}, registry: {quarantine: 30s}}
workload:
  - {at: 4700ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 5700ms, attach: {network: blue, perHost: 3}}
  - {at: 6700ms, every: 3s, until: 79s, churn: {network: blue, fraction: 27%}}
  - {at: 34400ms, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 19500ms, fullDisk: {hosts: [2, 4]}}
  - {at: 10416ms, for: 11200ms, partition: [[1, 2, 3, 4, 6], [5]]}
  - {at: 12672ms, leave: {hosts: [6]}}
  - {at: 13679ms, for: 23800ms, slowDisk: {hosts: [4], factor: 85}}
  - {at: 15s, for: 7200ms, partition: [[3, 6], [1, 2, 3, 4, 5]]}
  - {at: 17202ms, for: 15300ms, fullDisk: {hosts: [1, 2]}}
  - {at: 19811ms, for: 5550ms, isolate: {hosts: [5]}}
  - {at: 21519ms, for: 18700ms, partition: [[3, 4, 6], [1, 2, 5, 6]]}
  - {at: 21661ms, for: 1850ms, isolate: {hosts: [3]}}
  - {at: 23497ms, for: 12200ms, isolate: {hosts: [4]}}
  - {at: 26191ms, for: 21700ms, partition: [[3], [1, 2, 4, 5, 6]]}
  - {at: 28940ms, address: {host: 6, to: 10.0.200.1}}
  - {at: 29597ms, for: 12200ms, isolate: {hosts: [5]}}
  - {at: 31072ms, join: {hosts: [6]}}
  - {at: 31370ms, for: 27700ms, partition: [[1, 3, 4, 6], [2, 5]]}
  - {at: 32403ms, for: 7s, partition: [[1, 4], [1, 2, 3, 5, 6]]}
  - {at: 35009ms, leave: {hosts: [6]}}
  - {at: 37375ms, for: 15s, slowDisk: {hosts: [1, 2, 5, 6], factor: 68}}
  - {at: 38436ms, for: 9800ms, fullDisk: {hosts: [1, 2]}}
  - {at: 39505ms, for: 6222ms, isolate: {hosts: [4]}}
  - {at: 40509ms, join: {hosts: [6]}}
  - {at: 40542ms, for: 3111ms, isolate: {hosts: [1]}}
  - {at: 41579ms, for: 3111ms, isolate: {hosts: [5]}}
  - {at: 41975ms, leave: {hosts: [6]}}
  - {at: 42616ms, for: 4148ms, isolate: {hosts: [2]}}
  - {at: 44635ms, for: 1980ms, isolate: {hosts: [6]}}
  - {at: 44965ms, for: 1320ms, isolate: {hosts: [3]}}
  - {at: 45295ms, for: 1650ms, isolate: {hosts: [1]}}
  - {at: 45625ms, for: 1980ms, isolate: {hosts: [5]}}
  - {at: 45955ms, for: 1320ms, isolate: {hosts: [4]}}
  - {at: 46492ms, for: 2250ms, isolate: {hosts: [1]}}
  - {at: 48421ms, for: 2200ms, partition: [[4, 5], [1, 2, 3, 5, 6]]}
  - {at: 50086ms, leave: {hosts: [6]}}
  - {at: 51320ms, for: 1500ms, slowDisk: {hosts: [2], factor: 93}}
  - {at: 53594ms, leave: {hosts: [6]}}
  - {at: 54286ms, join: {hosts: [6]}}
  - {at: 54869ms, for: 4s, partition: [[3], [1, 2, 4, 5, 6]]}
  - {at: 55875ms, join: {hosts: [6]}}
  - {at: 56200ms, for: 1900ms, partition: [[3, 5], [1, 2, 4, 5, 6]]}
  - {at: 58097ms, for: 1400ms, fullDisk: {hosts: [1]}}
  - {at: 59094ms, join: {hosts: [6]}}
expect:
  convergedWithin: 1m
  invariants: all
