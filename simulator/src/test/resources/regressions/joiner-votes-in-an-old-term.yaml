description: "INV-MEM-5: a joining voter responded to a candidate in its own earlier term."
seed: 30001076
duration: 100s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
network: {latency: {median: 100us, p99: 1ms}, reorder: 1%, bandwidth: 1Gbit, mtu: 9000}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {deadRetention: 1m, gossipInterval: 400ms, probeInterval: 800ms, reconnectMax: 10s, suspicionMultiplier: 5}}
workload:
  - {at: 4200ms, every: 1719ms, until: 100s, contend: {networks: 2, users: 3}}
  - {at: 6400ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 7400ms, attach: {network: blue, perHost: 3}}
  - {at: 8400ms, every: 4500ms, until: 100s, churn: {network: blue, fraction: 19%}}
  - {at: 9800ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 10800ms, attach: {network: green, perHost: 3}}
  - {at: 11800ms, every: 7s, until: 100s, churn: {network: green, fraction: 10%}}
  - {at: 25200ms, rotateTunnelKeys: {}}
  - {at: 44600ms, voters: {replaceAfter: 20s}}
  - {at: 57600ms, rotateTunnelKeys: {}}
  - {at: 93700ms, rotateTunnelKeys: {}}
faults:
  - {at: 8s, for: 19100ms, pause: {hosts: [4]}}
  - {at: 11579ms, for: 3800ms, slowDisk: {hosts: [6], factor: 19}}
  - {at: 15725ms, for: 29500ms, pause: {hosts: [4]}}
  - {at: 19405ms, for: 7200ms, slowDisk: {hosts: [4], factor: 87}}
  - {at: 23934ms, for: 28500ms, clockDrift: {hosts: [5], rate: 1.01}}
  - {at: 26688ms, upgrade: {hosts: [1, 2, 3, 4, 5, 6], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 29858ms, leave: {hosts: [1]}}
  - {at: 32141ms, for: 21400ms, partition: [[1, 2, 6], [3, 4, 5, 6]]}
  - {at: 34607ms, wipe: {hosts: [1]}}
  - {at: 39380ms, for: 22100ms, clockDrift: {hosts: [5], rate: 0.98}}
  - {at: 42087ms, for: 2500ms, partition: [[1, 2, 4, 5], [3, 5, 6]]}
  - {at: 44800ms, corruptFile: {hosts: [1], file: registry-log, bytes: 4}}
  - {at: 47299ms, for: 13700ms, slowDisk: {hosts: [2, 3, 4], factor: 100}}
  - {at: 48858ms, join: {hosts: [1]}}
  - {at: 50087ms, for: 9700ms, block: {between: [[5], [1, 2, 3, 4, 6]], protocol: udp}}
  - {at: 53368ms, for: 14500ms, block: {between: [[4, 6], [1, 2, 3, 5]], protocol: udp}}
  - {at: 57705ms, for: 7300ms, clockDrift: {hosts: [1, 3, 6], rate: 0.96}}
  - {at: 62365ms, for: 15800ms, partition: [[1, 2, 4, 5, 6], [3, 5]]}
  - {at: 65203ms, for: 11100ms, pause: {hosts: [1, 5]}}
  - {at: 69882ms, corruptFile: {hosts: [1], file: endpoints, bytes: 4}}
  - {at: 74720ms, wipe: {hosts: [1]}}
  - {at: 78906ms, upgrade: {hosts: [2], config: {gossip: {gossipInterval: 200ms, syncInterval: 15s}}}}
  - {at: 83550ms, corruptFile: {hosts: [1], file: endpoints, bytes: 11}}
expect:
  convergedWithin: 1m
  invariants: all
