description: "INV-SEC-3: peers kept the tunnel for a reinstalled host's former identity if that had the lower ID."
seed: 1
duration: 100s
hosts: 3
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, bandwidth: 1Gbit}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 3}}
  - {at: 8s, every: 2s, until: 60s, churn: {network: blue, fraction: 5%}}
faults:
  - {at: 20s, wipe: {hosts: [2]}}
expect:
  convergedWithin: 30s
