description: "INV-MEM-5: a former voter could not pass the CA key to the only voter, so no host could join."
seed: 903376
duration: 54s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
network: {latency: {median: 200us, p99: 800us}, loss: 0.9%, duplicate: 1.2%, reorder: 2%, bandwidth: 100Mbit, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {datagramBudget: "1200B", gossipInterval: 200ms, gossipNodes: 2, probeInterval: 800ms, tombstone: 1h}}
workload:
  - {at: 4400ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 5400ms, attach: {network: blue, perHost: 3}}
  - {at: 6s, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 6400ms, every: 7s, until: 54s, churn: {network: blue, fraction: 27%}}
  - {at: 7s, attach: {network: green, perHost: 2}}
faults:
  - {at: 8s, for: 4700ms, partition: [[2, 3], [1]], oneWay: true}
  - {at: 15735ms, leave: {hosts: [3]}}
  - {at: 30168ms, address: {host: 3, to: 10.0.200.1}}
  - {at: 32035ms, join: {hosts: [3]}}
  - {at: 50682ms, for: 800ms, partition: [[2, 3], [1, 3]]}
expect:
  convergedWithin: 1m
  invariants: all
