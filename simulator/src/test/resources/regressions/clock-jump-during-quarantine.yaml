description: "INV-IPAM-2: a jump of the leader's wall clock ended a quarantine early."
seed: 1
duration: 100s
hosts: 3
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, bandwidth: 1Gbit}
config: {registry: {quarantine: 40s}}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 3}}
  - {at: 8s, every: 2s, until: 60s, churn: {network: blue, fraction: 5%}}
faults:
  - {at: 20s, leave: {hosts: [3]}}
  - {at: 30s, clockJump: {hosts: [1, 2], by: 120s}}
  - {at: 33s, join: {hosts: [3]}}
expect:
  convergedWithin: 30s
