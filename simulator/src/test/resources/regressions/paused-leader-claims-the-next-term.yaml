description: "INV-RAFT-1: a paused leader briefly claimed its successor's term."
seed: 2339
duration: 100s
hosts: 3
network: {latency: {median: 10ms, p99: 100ms}, loss: 1.1%, mtu: 1500}
config: {gossip: {datagramBudget: "600B", suspicionMultiplier: 3}}
workload:
  - {at: 2400ms, createNetwork: {name: green, subnet: 10.33.0.0/20}}
  - {at: 3400ms, attach: {network: green, perHost: 1}}
  - {at: 7300ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8300ms, attach: {network: blue, perHost: 3}}
  - {at: 9600ms, createNetwork: {name: red, subnet: 10.34.0.0/20}}
  - {at: 10600ms, attach: {network: red, perHost: 1}}
faults:
  - {at: 8s, for: 1s, partition: [[1, 2], [2, 3]]}
  - {at: 13497ms, for: 3s, partition: [[1, 3], [2, 3]]}
  - {at: 17253ms, address: {host: 2, to: 10.0.200.1}}
  - {at: 26066ms, address: {host: 2, to: 10.0.200.2}}
  - {at: 32788ms, for: 16800ms, block: {between: [[1], [2, 3]], protocol: udp}}
  - {at: 42606ms, address: {host: 2, to: 10.0.200.3}}
  - {at: 47746ms, for: 27300ms, block: {between: [[2], [1, 3]], protocol: tcp}}
  - {at: 55939ms, for: 11200ms, clockDrift: {hosts: [3], rate: 0.96}}
  - {at: 63684ms, for: 12200ms, pause: {hosts: [3]}}
  - {at: 73618ms, for: 4100ms, ring: {}}
  - {at: 80317ms, for: 500ms, ring: {}}
expect:
  convergedWithin: 1m
  invariants: all
