description: "INV-SEC-3: an admin behind another NAT took a worker's handle, so the worker's tunnel lost its keys."
seed: 1
duration: 12s
hosts: [a, {name: w, role: worker}, b]
nats:
  - {hosts: [2], ports: preserved}
  - {hosts: [3], ports: preserved}
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 3s, attach: {network: blue, hosts: [a, w]}}
  - {at: 7s, rotateTunnelKeys: {}}
faults:
  - {at: 8s, join: {hosts: [3]}}
expect:
  convergedWithin: 30s
  invariants: all
