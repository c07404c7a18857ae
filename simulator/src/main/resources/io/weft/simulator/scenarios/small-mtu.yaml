name: small-mtu
description: "The underlay MTU is 1400 bytes: full-size frames are delivered or rejected, never silently dropped."
seed: 1
duration: 90s
hosts: 3
network: {latency: {median: 1ms, p99: 5ms}, mtu: 1400}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
faults:
  - {at: 20s, for: 20s, partition: [[1], [2, 3]]}
expect:
  convergedWithin: 60s
  invariants: all
