description: "INV-MEM-5: a moved host dropped the address of a peer that knew only its old one."
seed: 961981
duration: 103s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
network: {latency: {median: 1ms, p99: 4ms}, loss: 0.9%, reorder: 3%, mtu: 9000}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}}
config: {gossip: {tombstone: 1h}, registry: {quarantine: 10m}}
workload:
  - {at: 5900ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 6900ms, attach: {network: blue, perHost: 3}}
  - {at: 7900ms, every: 6s, until: 103s, churn: {network: blue, fraction: 27%}}
faults:
  - {at: 8s, leave: {hosts: [1]}}
  - {at: 9917ms, for: 22900ms, fullDisk: {hosts: [1]}}
  - {at: 12333ms, for: 1600ms, fullDisk: {hosts: [1, 2]}}
  - {at: 14036ms, address: {host: 3, to: 10.0.200.1}}
  - {at: 15557ms, for: 23900ms, partition: [[1, 3], [2]]}
  - {at: 17927ms, for: 21800ms, loss: {hosts: [1], rate: 78%}}
  - {at: 19446ms, leave: {hosts: [1]}}
  - {at: 22118ms, for: 2600ms, partition: [[2, 3], [1]]}
  - {at: 23s, join: {hosts: [1]}}
  - {at: 24738ms, for: 6400ms, slowDisk: {hosts: [1, 2, 3], factor: 28}}
  - {at: 27601ms, for: 3900ms, pause: {hosts: [1]}}
  - {at: 29046ms, join: {hosts: [1]}}
  - {at: 29284ms, for: 3300ms, crash: {hosts: [2, 3]}}
  - {at: 30311ms, leave: {hosts: [1]}}
  - {at: 32211ms, join: {hosts: [1]}}
  - {at: 33258ms, for: 12s, crash: {hosts: [2]}}
  - {at: 34812ms, for: 21900ms, slowDisk: {hosts: [1], factor: 81}}
  - {at: 36462ms, leave: {hosts: [1]}}
  - {at: 38247ms, for: 22600ms, partition: [[1], [2, 3]]}
  - {at: 39962ms, join: {hosts: [1]}}
  - {at: 40559ms, upgrade: {hosts: [1], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
  - {at: 43264ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 45489ms, for: 27700ms, pause: {hosts: [3]}}
  - {at: 46599ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 5s}}}}
  - {at: 48935ms, for: 14300ms, loss: {hosts: [3], rate: 24%}}
  - {at: 51585ms, for: 800ms, fullDisk: {hosts: [1, 3]}}
  - {at: 53604ms, for: 27700ms, partition: [[1, 3], [2, 3]]}
  - {at: 55435ms, for: 12100ms, crash: {hosts: [3], loseUnsynced: true, tornWrite: true}}
  - {at: 56797ms, for: 11800ms, slowDisk: {hosts: [2], factor: 84}}
  - {at: 58162ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 61102ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 10s}}}}
  - {at: 63801ms, leave: {hosts: [1]}}
  - {at: 65074ms, for: 10700ms, partition: [[1, 3], [1, 2]]}
  - {at: 67019ms, for: 11600ms, fullDisk: {hosts: [2]}}
  - {at: 68636ms, for: 19200ms, slowDisk: {hosts: [2], factor: 42}}
  - {at: 69909ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 100ms, syncInterval: 5s}}}}
  - {at: 71466ms, for: 13s, pause: {hosts: [2]}}
  - {at: 72701ms, join: {hosts: [1]}}
  - {at: 73833ms, for: 1300ms, crash: {hosts: [3], loseUnsynced: true, tornWrite: true}}
  - {at: 75350ms, for: 5200ms, partition: [[2, 3], [1]]}
  - {at: 77876ms, leave: {hosts: [1]}}
  - {at: 80677ms, for: 700ms, crash: {hosts: [2]}}
  - {at: 83507ms, leave: {hosts: [1]}}
  - {at: 85697ms, for: 1700ms, partition: [[1, 2], [1, 3]]}
  - {at: 85776ms, join: {hosts: [1]}}
  - {at: 86307ms, join: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
