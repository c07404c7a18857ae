description: "INV-SEC-2: when a reinstalled host left, its former identity's keys were used again."
seed: 1
duration: 100s
hosts: 4
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, bandwidth: 1Gbit}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 3}}
  - {at: 8s, every: 2s, until: 60s, churn: {network: blue, fraction: 5%}}
faults:
  - {at: 20s, wipe: {hosts: [4]}}
  - {at: 45s, leave: {hosts: [4]}}
expect:
  convergedWithin: 30s
