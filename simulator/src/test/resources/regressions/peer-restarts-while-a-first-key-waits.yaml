name: peer-restarts-while-a-first-key-waits
description: "One restarted agent held its key for a relayed path, and the other answered no relayed probe without keys (INV-NET-6)."
seed: 434347630924
duration: 25s
hosts:
  - {number: 2, name: h2}
  - {name: h3}
  - {name: h4}
  - {name: h5}
network: {latency: {median: 500us, p99: 5ms}, mtu: 1500}
nats:
  - {hosts: [3], ports: preserved, double: false, udp: false, timeout: 2m}
  - {hosts: [4, 5], ports: preserved, double: false, udp: true, timeout: 10s}
workload:
  - {at: 4300ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 5300ms, attach: {network: green, perHost: 1}}
faults:
  - {at: 13s, for: 16s, cpu: {hosts: [2], cores: 0.039}}
  - {at: 24353ms, upgrade: {hosts: [3, 4, 5], config: {gossip: {gossipInterval: 200ms, syncInterval: 5s}}}}
expect:
  convergedWithin: 1m
  invariants: all
