description: "INV-MEM-5: a leaving voter exited, relying on the vote of one that was being removed."
seed: 826031326794
duration: 1m
hosts: 3
network: {latency: {median: 50ms, p99: 100ms}, mtu: 1500}
config: {raft: {electionTimeout: 3s}}
workload:
  - {at: 5s, every: 2s, until: 1m, contend: {networks: 1, users: 2}}
  - {at: 8s, voters: {hosts: [1], replaceAfter: 10s}}
  - {at: 15s, voters: {hosts: [2], replaceAfter: 10s}}
  - {at: 29s, voters: {hosts: [1, 2, 3], replaceAfter: 10s}}
  - {at: 39s, voters: {hosts: [1, 2, 3], replaceAfter: 10s}}
faults:
  - {at: 8447ms, for: 1s, crash: {hosts: [1, 2, 3], loseUnsynced: true}}
  - {at: 8622ms, for: 844ms, fullDisk: {hosts: [2, 3]}}
  - {at: 8976ms, for: 3603ms, isolate: {hosts: [1, 3]}}
  - {at: 12s, leave: {hosts: [1]}}
  - {at: 12206ms, for: 4067ms, slowDisk: {hosts: [1, 3], factor: 358}}
  - {at: 12217ms, for: 6783ms, fullDisk: {hosts: [2]}}
  - {at: 12448ms, for: 763ms, pause: {hosts: [2]}}
  - {at: 15745ms, for: 642ms, partition: [[1, 2], [3]]}
  - {at: 16847ms, for: 1843ms, pause: {hosts: [3]}}
  - {at: 17s, join: {hosts: [1]}}
  - {at: 23s, leave: {hosts: [1]}}
  - {at: 23156ms, for: 2518ms, isolate: {hosts: [1, 3]}}
  - {at: 23344ms, for: 4884ms, partition: [[3], [1, 2]], oneWay: true}
  - {at: 25s, leave: {hosts: [1]}}
  - {at: 25319ms, for: 1s, crash: {hosts: [1, 2, 3]}}
  - {at: 25332ms, for: 5824ms, partition: [[2], [1, 3]], oneWay: true}
  - {at: 25433ms, for: 668ms, fullDisk: {hosts: [2, 3]}}
  - {at: 27s, join: {hosts: [1]}}
  - {at: 31s, leave: {hosts: [1]}}
  - {at: 31763ms, for: 2092ms, slowDisk: {hosts: [2, 3], factor: 205}}
  - {at: 32888ms, for: 581ms, pause: {hosts: [2]}}
  - {at: 33671ms, for: 6470ms, isolate: {hosts: [1, 3]}}
  - {at: 35s, join: {hosts: [1]}}
  - {at: 35s, join: {hosts: [1]}}
  - {at: 39145ms, for: 934ms, fullDisk: {hosts: [2, 3]}}
  - {at: 39531ms, for: 929ms, pause: {hosts: [3]}}
  - {at: 40599ms, for: 1074ms, slowDisk: {hosts: [1], factor: 335}}
expect:
  convergedWithin: 70s
  invariants: all
