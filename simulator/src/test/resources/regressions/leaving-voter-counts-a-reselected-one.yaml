description: "INV-MEM-5: a leaving voter exited, relying on a reselected voter whose removal was still pending."
seed: 254204193005
duration: 1m
hosts: 4
network: {latency: {median: 10ms, p99: 20ms}, mtu: 1500}
config: {raft: {electionTimeout: 6s}}
workload:
  - {at: 5s, every: 2s, until: 1m, contend: {networks: 1, users: 2}}
  - {at: 16s, voters: {count: 3, replaceAfter: 10s}}
  - {at: 26s, voters: {count: 3, replaceAfter: 10s}}
  - {at: 32s, voters: {count: 1, replaceAfter: 10s}}
  - {at: 41s, voters: {count: 3, replaceAfter: 10s}}
faults:
  - {at: 8s, leave: {hosts: [3]}}
  - {at: 8493ms, for: 1078ms, pause: {hosts: [1, 3, 4]}}
  - {at: 16s, join: {hosts: [3]}}
  - {at: 16439ms, for: 1104ms, isolate: {hosts: [4]}}
  - {at: 18s, leave: {hosts: [3]}}
  - {at: 18690ms, for: 1s, crash: {hosts: [1, 2, 3, 4]}}
  - {at: 22s, join: {hosts: [3]}}
  - {at: 26534ms, for: 1218ms, isolate: {hosts: [1, 4]}}
  - {at: 32237ms, for: 5506ms, isolate: {hosts: [1, 2, 4]}}
  - {at: 32752ms, for: 1315ms, fullDisk: {hosts: [4]}}
  - {at: 38s, leave: {hosts: [3]}}
  - {at: 38217ms, for: 1256ms, crash: {hosts: [2, 4], loseUnsynced: true}}
  - {at: 38464ms, for: 615ms, isolate: {hosts: [4]}}
  - {at: 39452ms, for: 754ms, pause: {hosts: [4]}}
  - {at: 41696ms, for: 2251ms, pause: {hosts: [1, 2, 3]}}
  - {at: 43s, join: {hosts: [3]}}
expect:
  convergedWithin: 115s
  invariants: all
