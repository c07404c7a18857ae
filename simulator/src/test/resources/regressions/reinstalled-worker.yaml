description: "INV-NET-2: the check took the alias of a reinstalled worker for a departed host."
seed: 1
duration: 20s
hosts: [a, b, {name: w, role: worker}]
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 3s, attach: {network: blue}}
  - {at: 16s, attach: {network: blue, hosts: [w]}}
faults:
  - {at: 8s, wipe: {hosts: [w]}}
expect:
  convergedWithin: 30s
  sometimes: [worker-attached]
