description: "INV-NET-4: a starting agent removed the keys for an address that a new host had taken over."
seed: 210000357
duration: 47s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
  - {name: h7, region: eu}
  - {name: h8, region: us}
  - {name: h9, region: eu}
network: {latency: {median: 500us, p99: 1ms}, duplicate: 0.9%, reorder: 4%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}}
config: {gossip: {datagramBudget: "600B", deadRetention: 1d, gossipInterval: 100ms, reconnectMax: 10s, suspicionMultiplier: 4, syncInterval: 10s, tombstone: 1m}, raft: {electionTimeout: 800ms}, registry: {quarantine: 30s}}
workload:
  - {at: 2300ms, rotateGossipKey: {}}
  - {at: 2800ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 3800ms, every: 700ms, until: 47s, move: {network: gold, addresses: 2}}
  - {at: 4800ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 5800ms, attach: {network: blue, perHost: 3}}
  - {at: 6200ms, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 6800ms, every: 6500ms, until: 47s, churn: {network: blue, fraction: 12%}}
  - {at: 7200ms, attach: {network: green, perHost: 1}}
  - {at: 8200ms, every: 6s, until: 47s, churn: {network: green, fraction: 40%}}
faults:
  - {at: 8s, for: 18700ms, pause: {hosts: [7, 8]}}
  - {at: 8651ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 9883ms, for: 19400ms, partition: [[1, 3, 4, 5, 7, 8], [2, 5, 6, 9]]}
  - {at: 11297ms, leave: {hosts: [2]}}
  - {at: 12564ms, for: 12400ms, pause: {hosts: [8]}}
  - {at: 13773ms, for: 9500ms, pause: {hosts: [5]}}
  - {at: 14320ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 15533ms, leave: {hosts: [2]}}
  - {at: 16730ms, for: 4100ms, partition: [[1, 2, 3, 4, 6, 8, 9], [5, 7]]}
  - {at: 18193ms, for: 4500ms, partition: [[3, 9], [1, 2, 4, 5, 6, 7, 8]]}
  - {at: 18597ms, join: {hosts: [2]}}
  - {at: 19424ms, upgrade: {hosts: [1], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 20297ms, for: 3500ms, pause: {hosts: [1]}}
  - {at: 20633ms, join: {hosts: [2]}}
  - {at: 20957ms, for: 9300ms, partition: [[2, 5, 8], [1, 3, 4, 6, 7, 9]]}
  - {at: 21617ms, for: 7400ms, pause: {hosts: [6]}}
  - {at: 22209ms, for: 5600ms, pause: {hosts: [2, 8]}}
  - {at: 22871ms, for: 7100ms, partition: [[3, 5, 7, 8, 9], [1, 2, 4, 6]]}
  - {at: 23964ms, for: 5300ms, partition: [[1, 2, 3, 4, 6, 7, 8, 9], [5]]}
  - {at: 24830ms, for: 7100ms, partition: [[5, 7, 8], [1, 2, 3, 4, 6, 8, 9]]}
  - {at: 25423ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 26604ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 27694ms, for: 6600ms, partition: [[1, 2, 3, 4, 5, 6, 8, 9], [7]]}
  - {at: 28345ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], config: {gossip: {gossipInterval: 100ms, syncInterval: 10s}}}}
  - {at: 29755ms, upgrade: {hosts: [1, 4], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 30556ms, upgrade: {hosts: [4], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 31824ms, upgrade: {hosts: [3], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 33238ms, leave: {hosts: [2]}}
  - {at: 34338ms, join: {hosts: [2]}}
  - {at: 34449ms, for: 500ms, partition: [[1, 2, 3, 5, 6, 7, 9], [4, 8, 9]]}
expect:
  convergedWithin: 1m
  invariants: all
