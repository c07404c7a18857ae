description: "INV-SEC-3: the only holder of the next gossip key was wiped, and the rotation was abandoned too late."
seed: 501975
duration: 111s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
network: {latency: {median: 200us, p99: 400us}, loss: 1.2%, duplicate: 0.9%, reorder: 4%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {datagramBudget: "1200B", gossipNodes: 2, reconnectMax: 10s}}
workload:
  - {at: 5100ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6100ms, attach: {network: blue, perHost: 2}}
  - {at: 91s, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 17500ms, partition: [[2, 4], [1, 3, 4, 5, 6]]}
  - {at: 10528ms, for: 12500ms, fullDisk: {hosts: [1, 6]}}
  - {at: 14099ms, for: 29900ms, fullDisk: {hosts: [3, 4, 5]}}
  - {at: 16671ms, for: 8700ms, partition: [[3, 4, 5], [1, 2, 4, 6]]}
  - {at: 17980ms, for: 21500ms, partition: [[1, 2, 5, 6], [3, 4, 5]]}
  - {at: 20382ms, for: 17400ms, partition: [[2, 5], [1, 3, 4, 5, 6]]}
  - {at: 23627ms, for: 11400ms, partition: [[4, 6], [1, 2, 3, 5, 6]]}
  - {at: 27302ms, for: 24700ms, fullDisk: {hosts: [6]}}
  - {at: 29375ms, for: 11700ms, reorder: {hosts: [2, 3], rate: 19%}}
  - {at: 31493ms, for: 14500ms, partition: [[1, 6], [1, 2, 3, 4, 5]]}
  - {at: 33219ms, for: 21400ms, flap: {groups: [[2, 3, 4, 6], [1, 5]], period: 4200ms}}
  - {at: 36546ms, for: 27400ms, fullDisk: {hosts: [1]}}
  - {at: 39710ms, for: 12600ms, fullDisk: {hosts: [1, 2, 3]}}
  - {at: 41262ms, for: 16s, partition: [[1, 2, 3, 4, 6], [5, 6]]}
  - {at: 44729ms, wipe: {hosts: [5]}}
  - {at: 48107ms, for: 27400ms, fullDisk: {hosts: [5]}}
  - {at: 51456ms, for: 20500ms, partition: [[1, 4, 5, 6], [1, 2, 3]]}
  - {at: 53316ms, for: 18900ms, flap: {groups: [[1, 3, 4], [2, 5, 6]], period: 1100ms}}
  - {at: 56117ms, for: 20600ms, flap: {groups: [[3, 4, 5, 6], [1, 2]], period: 3s}}
  - {at: 59723ms, for: 16200ms, flap: {groups: [[3, 4, 6], [1, 2, 5]], period: 1800ms}}
  - {at: 62998ms, for: 16900ms, flap: {groups: [[1, 3, 4, 5, 6], [2]], period: 1300ms}}
  - {at: 64515ms, wipe: {hosts: [5]}}
  - {at: 66734ms, for: 21900ms, reorder: {hosts: [6], rate: 41%}}
  - {at: 70361ms, for: 12300ms, flap: {groups: [[6], [1, 2, 3, 4, 5]], period: 6200ms}}
  - {at: 71717ms, for: 4300ms, partition: [[1, 4, 5], [2, 3, 5, 6]]}
  - {at: 74570ms, for: 10400ms, reorder: {hosts: [6], rate: 47%}}
  - {at: 76267ms, wipe: {hosts: [5]}}
  - {at: 78185ms, for: 2300ms, flap: {groups: [[2], [1, 3, 4, 5, 6]], period: 1300ms}}
  - {at: 81237ms, for: 7900ms, flap: {groups: [[1, 4, 5, 6], [2, 3]], period: 2800ms}}
  - {at: 83024ms, wipe: {hosts: [5]}}
  - {at: 86270ms, wipe: {hosts: [5]}}
  - {at: 88087ms, for: 2200ms, fullDisk: {hosts: [1, 6]}}
  - {at: 90211ms, for: 2600ms, fullDisk: {hosts: [4]}}
  - {at: 91585ms, wipe: {hosts: [5]}}
  - {at: 94262ms, for: 700ms, reorder: {hosts: [4], rate: 47%}}
expect:
  convergedWithin: 1m
  invariants: all
