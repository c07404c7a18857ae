description: "INV-POL-2: a restarted agent dropped from its policy sets a failed peer whose endpoints it had, but not its tunnel address."
seed: 1
duration: 25s
hosts: 3
workload:
  - {at: 2s, createNetwork: {name: gold, subnet: 10.40.0.0/20}}
  - {at: 3s, attach: {network: gold, perHost: 6, labels: {app: job}}}
  - {at: 5s, applyPolicy: {network: gold, name: job, select: {app: job}, allow: [{from: {app: job}}]}}
faults:
  - {at: 10s, for: 14s, isolate: {hosts: [1]}}
  - {at: 10s, for: 14s, partition: [[3], [2]], oneWay: true}
  - {at: 10s, for: 1s, crash: {hosts: [3]}}
  - {at: 10s, for: 1500ms, crash: {hosts: [2]}}
  - {at: 14s, for: 10s, isolate: {hosts: [3]}}
expect:
  sometimes: [policy-inherited, host-failed]
