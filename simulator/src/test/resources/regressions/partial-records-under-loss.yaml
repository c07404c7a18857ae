description: "INV-NET-4: the rest of a new generation's records arrived only after ten seconds."
seed: 92000871
duration: 65s
hosts: 7
network: {latency: {median: 10ms, p99: 20ms}, loss: 1.8%, duplicate: 0.5%, mtu: 9000}
config: {gossip: {datagramBudget: "600B", deadRetention: 1m, gossipNodes: 4, probeInterval: 1s, tombstone: 1h}, registry: {quarantine: 10s}}
workload:
  - {at: 7300ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8300ms, attach: {network: blue, perHost: 2}}
  - {at: 54400ms, voters: {count: 7, replaceAfter: 20s}}
faults:
  - {at: 8s, for: 1800ms, loss: {hosts: [4], rate: 38%}}
  - {at: 10470ms, for: 26700ms, loss: {hosts: [5], rate: 78%}}
  - {at: 12181ms, for: 1600ms, isolate: {hosts: [4, 6]}}
  - {at: 15958ms, clockJump: {hosts: [6], by: 45s}}
  - {at: 19073ms, clockJump: {hosts: [2], by: -63s}}
  - {at: 21977ms, for: 4500ms, crash: {hosts: [1]}}
  - {at: 25536ms, for: 10100ms, delay: {hosts: [1, 6], by: 1700ms}}
  - {at: 28322ms, for: 21500ms, block: {between: [[4, 6, 7], [1, 2, 3, 5]], protocol: udp}}
  - {at: 30865ms, for: 10700ms, block: {between: [[1], [2, 3, 4, 5, 6, 7]], protocol: tcp}}
  - {at: 33830ms, for: 4600ms, partition: [[3, 4, 6, 7], [1, 2, 5]], oneWay: true}
  - {at: 37528ms, for: 11300ms, loss: {hosts: [3], rate: 14%}}
  - {at: 41930ms, wipe: {hosts: [4]}}
  - {at: 44650ms, for: 2300ms, isolate: {hosts: [4]}}
  - {at: 48354ms, for: 1600ms, delay: {hosts: [2], by: 570ms}}
expect:
  convergedWithin: 1m
  invariants: all
