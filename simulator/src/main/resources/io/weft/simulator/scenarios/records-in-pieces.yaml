name: records-in-pieces
description: "A host loses its links, and briefly its datagrams, while another adds forty endpoints: it catches up incrementally over UDP."
seed: 1
duration: 100s
hosts: 4
network: {latency: {median: 1ms, p99: 5ms}, loss: 2%}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 26s, attach: {network: blue, perHost: 40, hosts: [1]}}
faults:
  - {at: 20s, for: 40s, block: {between: [[1, 2, 3], [4]], protocol: tcp}}
  - {at: 26s, for: 10s, block: {between: [[1, 2, 3], [4]], protocol: udp}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [delta-truncated]
