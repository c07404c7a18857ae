name: behind-nats
description: "One public host, and NATs of every kind; one of them changes its address."
seed: 1
duration: 75s
hosts: 6
nats:
  - {hosts: [2, 3], timeout: 10s}
  - {hosts: [4], double: true}
  - {hosts: [5], ports: random}
  - {hosts: [6], udp: false}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 20s, traffic: {network: blue}}
  - {at: 25s, rotateTunnelKeys: {}}
faults:
  - {at: 35s, rebind: {hosts: [4]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [hole-punched, frame-relayed, frame-over-link]
