name: minority-keeps-working
description: "Two of five hosts are partitioned: they keep their tunnels, endpoints and blocks, and still assign addresses."
seed: 1
duration: 120s
hosts: 5
network: {latency: {median: 1ms, p99: 20ms}, loss: 1%, duplicate: 0.1%, reorder: 1%, bandwidth: 1Gbit, mtu: 1500}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 35s, attach: {network: blue, perHost: 1, hosts: [1, 2]}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 5%}}
faults:
  - {at: 20s, for: 40s, partition: [[1, 2], [3, 4, 5]]}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [host-failed, host-rejoined]
