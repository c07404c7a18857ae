description: "INV-SEC-3: a host behind NAT closed the link to its only public peer, which was just slow."
seed: 1
duration: 20s
hosts: 2
nats:
  - {hosts: [2], ports: preserved, udp: false}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 11s, rotateTunnelKeys: {}}
faults:
  - {at: 10s, for: 8s, cpu: {hosts: [1], cores: 0.004}}
expect:
  convergedWithin: 30s
  invariants: all
