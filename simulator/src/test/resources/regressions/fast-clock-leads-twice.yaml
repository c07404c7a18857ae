description: "INV-IPAM-2: a voter with a fast wall clock followed briefly, then led by its own clock again."
seed: 637228735995
duration: 96s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
network: {latency: {median: 5ms, p99: 50ms}, duplicate: 1.7%, bandwidth: 100Mbit, mtu: 1400}
links:
  - {between: [eu, us], latency: {median: 80ms, p99: 160ms}}
config: {gossip: {probeInterval: 1500ms, reconnectMax: 10s, suspicionMultiplier: 4, syncInterval: 3s, tombstone: 1m}, registry: {quarantine: 10s}}
workload:
  - {at: 3500ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 4500ms, attach: {network: green, perHost: 2}}
  - {at: 5500ms, every: 1s, until: 96s, churn: {network: green, fraction: 39%}}
  - {at: 7100ms, createNetwork: {name: red, subnet: 10.34.0.0/22}}
  - {at: 7800ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8100ms, attach: {network: red, perHost: 3}}
  - {at: 8800ms, attach: {network: blue, perHost: 3}}
  - {at: 9800ms, every: 6s, until: 96s, churn: {network: blue, fraction: 8%}}
faults:
  - {at: 8s, for: 13900ms, partition: [[2, 3], [1, 4]]}
  - {at: 8851ms, for: 3800ms, pause: {hosts: [1, 2]}}
  - {at: 9731ms, for: 1300ms, partition: [[4], [1, 2, 3]]}
  - {at: 11185ms, for: 28200ms, partition: [[4], [1, 2, 3]]}
  - {at: 12669ms, leave: {hosts: [1]}}
  - {at: 13316ms, address: {host: 3, to: 10.0.200.1}}
  - {at: 14680ms, for: 5s, fullDisk: {hosts: [2]}}
  - {at: 15277ms, clockJump: {hosts: [3], by: -99s}}
  - {at: 16334ms, for: 18s, pause: {hosts: [2, 3]}}
  - {at: 17446ms, for: 20400ms, partition: [[2, 4], [1, 3]], oneWay: true}
  - {at: 18461ms, for: 22s, pause: {hosts: [3]}}
  - {at: 18987ms, for: 23700ms, pause: {hosts: [4]}}
  - {at: 20467ms, leave: {hosts: [1]}}
  - {at: 21659ms, leave: {hosts: [1]}}
  - {at: 22467ms, join: {hosts: [1]}}
  - {at: 22684ms, for: 19s, partition: [[1, 2, 3], [1, 4]]}
  - {at: 23576ms, for: 26700ms, partition: [[1], [2, 3, 4]], oneWay: true}
  - {at: 24684ms, for: 19500ms, partition: [[4], [1, 2, 3]], oneWay: true}
  - {at: 25485ms, for: 700ms, fullDisk: {hosts: [3]}}
  - {at: 26521ms, for: 19s, reorder: {hosts: [3], rate: 57%}}
  - {at: 27605ms, for: 22200ms, reorder: {hosts: [1], rate: 26%}}
  - {at: 28059ms, join: {hosts: [1]}}
  - {at: 28369ms, join: {hosts: [1]}}
  - {at: 28641ms, clockJump: {hosts: [3], by: -88s}}
  - {at: 30038ms, clockJump: {hosts: [4], by: 107s}}
  - {at: 30817ms, for: 18s, block: {between: [[1], [2, 3, 4]], protocol: tcp}}
  - {at: 32245ms, clockJump: {hosts: [2], by: -45s}}
  - {at: 33723ms, for: 8500ms, pause: {hosts: [4]}}
  - {at: 34244ms, clockJump: {hosts: [2], by: 9s}}
  - {at: 34980ms, for: 28700ms, pause: {hosts: [2, 3]}}
  - {at: 35697ms, for: 7600ms, block: {between: [[3], [1, 2, 4]], protocol: tcp}}
  - {at: 37029ms, for: 10100ms, partition: [[2, 3, 4], [1]], oneWay: true}
  - {at: 37922ms, for: 12800ms, pause: {hosts: [2, 3]}}
  - {at: 38473ms, for: 1900ms, reorder: {hosts: [3], rate: 60%}}
  - {at: 39709ms, address: {host: 1, to: 10.0.200.2}}
  - {at: 40678ms, address: {host: 1, to: 10.0.200.3}}
  - {at: 41858ms, for: 3100ms, partition: [[1, 4], [2, 3]], oneWay: true}
  - {at: 42443ms, for: 2600ms, fullDisk: {hosts: [1, 2]}}
  - {at: 43609ms, for: 12s, pause: {hosts: [1]}}
  - {at: 44873ms, address: {host: 4, to: 10.0.200.4}}
  - {at: 46151ms, for: 20900ms, pause: {hosts: [4]}}
  - {at: 47207ms, for: 24300ms, fullDisk: {hosts: [3]}}
  - {at: 48701ms, leave: {hosts: [1]}}
  - {at: 49885ms, for: 20800ms, partition: [[1], [2, 3, 4]]}
  - {at: 51352ms, for: 10400ms, reorder: {hosts: [2], rate: 14%}}
  - {at: 51958ms, for: 15100ms, pause: {hosts: [1]}}
  - {at: 52568ms, clockJump: {hosts: [3], by: -4s}}
  - {at: 53182ms, for: 7400ms, fullDisk: {hosts: [1]}}
  - {at: 53761ms, leave: {hosts: [1]}}
  - {at: 55190ms, for: 10400ms, reorder: {hosts: [1], rate: 36%}}
  - {at: 56507ms, for: 1200ms, partition: [[1, 2, 4], [3, 4]]}
  - {at: 57891ms, clockJump: {hosts: [2], by: -29s}}
  - {at: 59238ms, clockJump: {hosts: [2], by: 10s}}
  - {at: 60290ms, for: 17700ms, partition: [[1, 4], [2, 3]], oneWay: true}
  - {at: 61477ms, address: {host: 4, to: 10.0.200.5}}
  - {at: 61561ms, join: {hosts: [1]}}
  - {at: 62201ms, join: {hosts: [1]}}
  - {at: 62285ms, for: 4200ms, pause: {hosts: [2]}}
  - {at: 62801ms, for: 4200ms, partition: [[4], [1, 2, 3]]}
  - {at: 64265ms, for: 9100ms, pause: {hosts: [2]}}
  - {at: 64816ms, for: 3s, fullDisk: {hosts: [4]}}
  - {at: 66217ms, for: 20400ms, block: {between: [[1, 2, 3], [4]], protocol: tcp}}
  - {at: 67591ms, for: 1400ms, fullDisk: {hosts: [1, 2]}}
  - {at: 68708ms, for: 20s, pause: {hosts: [2, 3, 4]}}
  - {at: 69303ms, address: {host: 1, to: 10.0.200.6}}
  - {at: 70008ms, for: 12900ms, partition: [[2, 4], [1, 3]]}
  - {at: 70775ms, for: 16500ms, pause: {hosts: [1]}}
  - {at: 71446ms, for: 22200ms, partition: [[1, 3, 4], [2]]}
  - {at: 72349ms, for: 5300ms, partition: [[1, 3], [2, 3, 4]]}
  - {at: 73271ms, for: 20700ms, pause: {hosts: [3]}}
  - {at: 74637ms, for: 6800ms, pause: {hosts: [4]}}
  - {at: 75710ms, for: 14s, reorder: {hosts: [1, 2], rate: 40%}}
  - {at: 76411ms, for: 15600ms, partition: [[1, 3, 4], [2]], oneWay: true}
  - {at: 77652ms, address: {host: 3, to: 10.0.200.7}}
  - {at: 78675ms, leave: {hosts: [1]}}
  - {at: 80147ms, for: 2s, reorder: {hosts: [1, 2, 3, 4], rate: 16%}}
  - {at: 81307ms, leave: {hosts: [1]}}
  - {at: 82483ms, address: {host: 3, to: 10.0.200.8}}
  - {at: 83368ms, for: 4200ms, partition: [[2, 3, 4], [1, 3]]}
  - {at: 84212ms, for: 9200ms, fullDisk: {hosts: [3]}}
  - {at: 85226ms, for: 4900ms, block: {between: [[2], [1, 3, 4]], protocol: tcp}}
  - {at: 86477ms, for: 1100ms, partition: [[2, 3], [1, 4]], oneWay: true}
  - {at: 87408ms, for: 2700ms, pause: {hosts: [3]}}
  - {at: 88374ms, for: 3200ms, partition: [[1, 2, 4], [3]], oneWay: true}
  - {at: 88959ms, for: 4s, reorder: {hosts: [2], rate: 23%}}
  - {at: 90310ms, for: 1600ms, pause: {hosts: [3]}}
  - {at: 91934ms, for: 1900ms, pause: {hosts: [4]}}
  - {at: 92275ms, join: {hosts: [1]}}
  - {at: 93307ms, join: {hosts: [1]}}
  - {at: 93381ms, for: 600ms, reorder: {hosts: [2, 3], rate: 22%}}
expect:
  convergedWithin: 1m
  invariants: all
