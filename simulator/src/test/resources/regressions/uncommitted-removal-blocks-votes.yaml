description: "INV-MEM-5: a leader cut off after appending a removal never voted for that voter again."
seed: 30000202
duration: 82s
hosts: 3
network: {latency: {median: 2ms, p99: 20ms}, loss: 2.1%, duplicate: 1.4%, mtu: 1500}
config: {gossip: {datagramBudget: "1200B", reconnectMax: 3s, suspicionMultiplier: 3}}
workload:
  - {at: 3100ms, createNetwork: {name: green, subnet: 10.33.0.0/22}}
  - {at: 4100ms, attach: {network: green, perHost: 3}}
  - {at: 5600ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6600ms, attach: {network: blue, perHost: 1}}
  - {at: 7600ms, every: 5500ms, until: 82s, churn: {network: blue, fraction: 22%}}
  - {at: 8300ms, createNetwork: {name: red, subnet: 10.34.0.0/20}}
  - {at: 9300ms, attach: {network: red, perHost: 2}}
  - {at: 10300ms, every: 1500ms, until: 82s, churn: {network: red, fraction: 27%}}
  - {at: 45s, voters: {count: 5, replaceAfter: 10m}}
  - {at: 58100ms, removeHost: {host: 2}}
  - {at: 74800ms, rotateGossipKey: {}}
faults:
  - {at: 8s, for: 24500ms, fullDisk: {hosts: [3]}}
  - {at: 12271ms, for: 5200ms, partition: [[2], [1, 3]], oneWay: true}
  - {at: 15281ms, leave: {hosts: [2]}}
  - {at: 18644ms, for: 10100ms, partition: [[1, 2], [2, 3]]}
  - {at: 22298ms, for: 23400ms, partition: [[1, 3], [2, 3]]}
  - {at: 23781ms, join: {hosts: [2]}}
  - {at: 26782ms, corruptFile: {hosts: [2], file: registry-log, bytes: 9}}
  - {at: 33455ms, for: 1s, clockDrift: {hosts: [1], rate: 1.05}}
  - {at: 38779ms, for: 10100ms, block: {between: [[1, 2], [3]], protocol: tcp}}
  - {at: 43286ms, for: 7500ms, clockDrift: {hosts: [1], rate: 0.97}}
  - {at: 49129ms, leave: {hosts: [2]}}
  - {at: 52029ms, join: {hosts: [2]}}
  - {at: 55298ms, for: 3600ms, fullDisk: {hosts: [1]}}
  - {at: 58132ms, for: 4500ms, partition: [[1, 3], [1, 2]]}
  - {at: 62460ms, corruptFile: {hosts: [2], file: registry-log, bytes: 11}}
expect:
  convergedWithin: 1m
  invariants: all
