name: stale-replica-after-the-only-voter-is-wiped
description: "A replica that could never catch up rightly ignored newer workers' endpoints, and the check reported that (INV-SYN-1)."
seed: 309209879799
duration: 90s
hosts:
  - {name: h1}
  - {name: h2}
  - {name: h3}
  - {name: h4, role: worker}
  - {name: h5}
  - {name: h6, role: worker}
  - {name: h7, role: worker, networks: [green]}
network: {latency: {median: 100us, p99: 1ms}, loss: 0.9%, bandwidth: 1Gbit, mtu: 9000}
config: {underlayMtu: "4498B", gossip: {datagramBudget: "600B", deadRetention: 1d, gossipInterval: 200ms, probeInterval: 800ms, suspicionMultiplier: 9, syncInterval: 10s, tombstone: 1m}}
workload:
  - {at: 7700ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 8700ms, attach: {network: blue, perHost: 1}}
  - {at: 9500ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 9700ms, every: 5500ms, until: 90s, churn: {network: blue, fraction: 40%}}
  - {at: 10500ms, attach: {network: green, perHost: 1}}
  - {at: 10500ms, attach: {network: green, perHost: 1, hosts: [3], dns: true}}
  - {at: 11500ms, every: 6s, until: 90s, churn: {network: green, fraction: 10%}}
  - {at: 11900ms, dnsRecord: {network: green, name: db.corp.example, action: add, addresses: [203.0.113.1]}}
  - {at: 12600ms, dnsRecord: {network: green, name: mail.corp.example, action: set, addresses: [203.0.113.3]}}
  - {at: 26100ms, voters: {count: 1, replaceAfter: 20s}}
  - {at: 81800ms, dnsRecord: {network: green, name: db.corp.example, action: remove, addresses: [203.0.113.1, 203.0.113.2]}}
faults:
  - {at: 8s, corruptFile: {hosts: [3], file: endpoints, bytes: 10}}
  - {at: 9308ms, for: 19200ms, partition: [[6], [1, 2, 3, 4, 5, 7]], oneWay: true}
  - {at: 11046ms, for: 6900ms, slowDisk: {hosts: [3], factor: 39}}
  - {at: 12799ms, corruptFile: {hosts: [3], file: endpoints, bytes: 1}}
  - {at: 14692ms, for: 8600ms, partition: [[3, 7], [1, 2, 4, 5, 6, 7]]}
  - {at: 23829ms, for: 20800ms, loss: {hosts: [6], rate: 57%}}
  - {at: 26306ms, for: 25300ms, slowDisk: {hosts: [1, 3, 4, 5, 7], factor: 63}}
  - {at: 28080ms, for: 14200ms, loss: {hosts: [4], rate: 73%}}
  - {at: 44875ms, for: 8700ms, partition: [[1, 2, 6], [3, 4, 5, 7]]}
  - {at: 45500ms, for: 31500ms, cpu: {hosts: [3], cores: 0.016}}
  - {at: 46403ms, for: 14200ms, partition: [[4, 6], [1, 2, 3, 5, 7]]}
  - {at: 73283ms, for: 6900ms, partition: [[1, 2, 4, 5, 6, 7], [3]], oneWay: true}
  - {at: 74358ms, for: 4200ms, slowDisk: {hosts: [2], factor: 72}}
  - {at: 75576ms, for: 12100ms, clockDrift: {hosts: [5], rate: 1.04}}
  - {at: 77593ms, for: 6200ms, slowDisk: {hosts: [4], factor: 58}}
  - {at: 80399ms, for: 1800ms, delay: {hosts: [3], by: 1580ms}}
  - {at: 82172ms, for: 5800ms, partition: [[5, 6, 7], [1, 2, 3, 4]], oneWay: true}
  - {at: 83245ms, wipe: {hosts: [3]}}
  - {at: 85596ms, for: 1400ms, partition: [[1, 7], [2, 3, 4, 5, 6]], oneWay: true}
  - {at: 87440ms, for: 500ms, partition: [[2, 7], [1, 2, 3, 4, 5, 6]]}
expect:
  convergedWithin: 1m
  invariants: all
