description: "engine-threw: a second vote request followed a vote for a host outside the configuration."
seed: 630982457232
duration: 90s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
network: {latency: {median: 500us, p99: 1ms}, loss: 2.1%, reorder: 4%, mtu: 1400}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {gossipNodes: 3, probeInterval: 1s}, registry: {quarantine: 10s}}
workload:
  - {at: 8200ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 9200ms, attach: {network: blue, perHost: 1}}
  - {at: 54500ms, removeHost: {host: 1}}
  - {at: 57800ms, voters: {count: 3, replaceAfter: 20s}}
  - {at: 59800ms, rotateGossipKey: {}}
faults:
  - {at: 8s, upgrade: {hosts: [1, 2, 3, 4], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 13445ms, for: 13600ms, delay: {hosts: [4], by: 1200ms}}
  - {at: 25334ms, for: 12800ms, ring: {}}
  - {at: 29875ms, leave: {hosts: [1]}}
  - {at: 36689ms, leave: {hosts: [1]}}
  - {at: 38675ms, join: {hosts: [1]}}
  - {at: 43422ms, leave: {hosts: [1]}}
  - {at: 54993ms, leave: {hosts: [1]}}
  - {at: 55789ms, join: {hosts: [1]}}
  - {at: 60522ms, join: {hosts: [1]}}
  - {at: 62011ms, leave: {hosts: [1]}}
  - {at: 68884ms, for: 6200ms, ring: {}}
  - {at: 70793ms, join: {hosts: [1]}}
  - {at: 74663ms, upgrade: {hosts: [3], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 75711ms, join: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
