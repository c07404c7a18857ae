description: "INV-SYN-4: a reinstalled host was dialled at the full rate under each former identity."
seed: 402641
duration: 64s
hosts: 6
network: {latency: {median: 2ms, p99: 20ms}, reorder: 2%, mtu: 1400}
config: {gossip: {deadRetention: 1d, gossipNodes: 3, reconnectMax: 3s, syncInterval: 10s}}
workload:
  - {at: 9s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 10s, attach: {network: blue, perHost: 3}}
faults:
  - {at: 8s, wipe: {hosts: [2]}}
  - {at: 10051ms, wipe: {hosts: [2]}}
  - {at: 12221ms, wipe: {hosts: [2]}}
  - {at: 13504ms, wipe: {hosts: [2]}}
  - {at: 14403ms, for: 600ms, ring: {}}
  - {at: 15534ms, wipe: {hosts: [2]}}
  - {at: 17078ms, wipe: {hosts: [2]}}
  - {at: 19033ms, wipe: {hosts: [2]}}
  - {at: 21012ms, for: 2100ms, ring: {}}
  - {at: 22s, for: 5800ms, ring: {}}
  - {at: 22917ms, for: 11600ms, flap: {groups: [[2], [1, 3, 4, 5, 6]], period: 6300ms}}
  - {at: 24653ms, for: 14200ms, crash: {hosts: [3]}}
  - {at: 26374ms, for: 23400ms, crash: {hosts: [5], loseUnsynced: true, tornWrite: true}}
  - {at: 28267ms, for: 19500ms, ring: {}}
  - {at: 29482ms, for: 2s, flap: {groups: [[2], [1, 3, 4, 5, 6]], period: 7700ms}}
  - {at: 30860ms, wipe: {hosts: [2]}}
  - {at: 31952ms, for: 21500ms, ring: {}}
  - {at: 33475ms, wipe: {hosts: [2]}}
  - {at: 34938ms, wipe: {hosts: [2]}}
  - {at: 36146ms, wipe: {hosts: [2]}}
  - {at: 37993ms, for: 19200ms, ring: {}}
  - {at: 39114ms, wipe: {hosts: [2]}}
  - {at: 41350ms, wipe: {hosts: [2]}}
  - {at: 43363ms, for: 3500ms, crash: {hosts: [4], loseUnsynced: true, tornWrite: true}}
  - {at: 45180ms, for: 10600ms, ring: {}}
  - {at: 46941ms, for: 1800ms, ring: {}}
  - {at: 48497ms, for: 3900ms, ring: {}}
  - {at: 50136ms, for: 1700ms, ring: {}}
  - {at: 51563ms, wipe: {hosts: [2]}}
  - {at: 53489ms, for: 2900ms, ring: {}}
  - {at: 54909ms, for: 900ms, ring: {}}
  - {at: 56800ms, for: 1800ms, ring: {}}
  - {at: 58271ms, for: 700ms, ring: {}}
  - {at: 59151ms, for: 600ms, flap: {groups: [[1, 2, 3, 4, 6], [5]], period: 3700ms}}
expect:
  convergedWithin: 1m
  invariants: all
