description: "INV-RAFT-1: a paused voter won with the vote of a rejoining host that had discarded its log."
seed: 404841547296
duration: 46s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
network: {latency: {median: 1ms, p99: 2ms}, loss: 0.9%, duplicate: 1.1%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {gossipInterval: 400ms}}
workload:
  - {at: 3100ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 4100ms, attach: {network: green, perHost: 2}}
  - {at: 44s, removeHost: {host: 1}}
faults:
  - {at: 8s, corruptFile: {hosts: [1], file: endpoints, bytes: 5}}
  - {at: 15708ms, for: 23700ms, crash: {hosts: [1], loseUnsynced: true, tornWrite: true}}
  - {at: 42190ms, for: 3s, fullDisk: {hosts: [1, 3]}}
expect:
  convergedWithin: 1m
  invariants: all
