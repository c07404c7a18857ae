description: "INV-POL-2: a restarted agent dropped from its policy sets a peer that failed before they had new keys."
seed: 1
duration: 25s
hosts: 3
workload:
  - {at: 2s, createNetwork: {name: gold, subnet: 10.40.0.0/20}}
  - {at: 3s, attach: {network: gold, perHost: 1, labels: {app: job}}}
  - {at: 5s, applyPolicy: {network: gold, name: job, select: {app: job}, allow: [{from: {app: job}}]}}
faults:
  - {at: 10s, for: 1s, crash: {hosts: [3]}}
  - {at: 11s, for: 13s, pause: {hosts: [2]}}
expect:
  sometimes: [policy-inherited, host-failed]
