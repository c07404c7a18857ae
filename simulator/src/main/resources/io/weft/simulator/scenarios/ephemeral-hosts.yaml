name: ephemeral-hosts
description: "A partitioned, a frozen and a crashed ephemeral host expire, and return after their blocks were reassigned."
seed: 1
duration: 110s
hosts:
  - a
  - b
  - c
  - {name: cut, role: worker, ephemeral: 20s}
  - {name: frozen, role: worker, ephemeral: 20s}
  - {name: crashed, role: worker, ephemeral: 20s}
config: {registry: {quarantine: 10s}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 6s, attach: {network: blue, hosts: [cut, frozen, crashed]}}
  - {at: 65s, attach: {network: blue, hosts: [a, b, c]}}
faults:
  - {at: 20s, for: 55s, isolate: {hosts: [cut]}}
  - {at: 20s, for: 55s, pause: {hosts: [frozen]}}
  - {at: 20s, for: 55s, crash: {hosts: [crashed]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [host-returned, endpoint-given-up]
