description: "INV-MEM-5: the leader backed off from a joiner for half a minute at each attempt."
seed: 394
duration: 82s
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
network: {latency: {median: 2ms, p99: 8ms}, reorder: 3%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}}
config: {gossip: {datagramBudget: "1400B", gossipInterval: 100ms, suspicionMultiplier: 5}, raft: {electionTimeout: 2s}}
workload:
  - {at: 2600ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 3600ms, every: 1200ms, until: 82s, move: {network: gold, addresses: 2}}
  - {at: 4100ms, createNetwork: {name: red, subnet: 10.34.0.0/16}}
  - {at: 4600ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 5100ms, attach: {network: red, perHost: 3}}
  - {at: 5600ms, attach: {network: green, perHost: 3}}
  - {at: 6100ms, every: 6500ms, until: 82s, churn: {network: red, fraction: 42%}}
  - {at: 7600ms, voters: {count: 3, replaceAfter: 20s}}
  - {at: 8500ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 9500ms, attach: {network: blue, perHost: 1}}
  - {at: 10500ms, every: 6500ms, until: 82s, churn: {network: blue, fraction: 28%}}
  - {at: 16600ms, rotateTunnelKeys: {}}
  - {at: 40400ms, rotateTunnelKeys: {}}
  - {at: 43s, rotateTunnelKeys: {}}
faults:
  - {at: 8s, for: 8900ms, partition: [[5], [1, 2, 3, 4, 6, 7, 8, 9]]}
  - {at: 12459ms, for: 25800ms, partition: [[3, 6], [1, 2, 4, 5, 7, 8, 9]]}
  - {at: 14465ms, for: 18200ms, partition: [[2, 3, 4, 6, 7, 8, 9], [1, 5]], oneWay: true}
  - {at: 24470ms, for: 29700ms, partition: [[1, 2, 3, 5, 7, 8], [4, 6, 9]], oneWay: true}
  - {at: 32870ms, for: 25300ms, block: {between: [[2, 3, 4, 5, 6, 7, 8, 9], [1]], protocol: tcp}}
  - {at: 37328ms, for: 22400ms, partition: [[2, 3, 4, 5, 6, 7, 8], [1, 9]], oneWay: true}
expect:
  convergedWithin: 1m
  invariants: all
