# Host 3 took slow host 2 for a lost NAT mapping, and closed the link that carried their frames.
name: slow-peer-beyond-a-nat
seed: 1
duration: 20s
hosts: 3
nats:
  - {hosts: [3], ports: preserved, udp: false}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 11s, rotateTunnelKeys: {}}
faults:
  - {at: 10s, for: 8s, cpu: {hosts: [2], cores: 0.004}}
expect:
  convergedWithin: 30s
  invariants: all
