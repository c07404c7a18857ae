description: "INV-POL-2: a restarted agent dropped from its policy sets a peer that failed while their tunnel was idle."
seed: 1
duration: 40s
hosts: 3
config: {mesh: {fullMeshLimit: 2, tunnelIdle: 10s}}
workload:
  - {at: 2s, createNetwork: {name: gold, subnet: 10.40.0.0/20}}
  - {at: 3s, attach: {network: gold, perHost: 1, labels: {app: job}}}
  - {at: 5s, applyPolicy: {network: gold, name: job, select: {app: job}, allow: [{from: {app: job}}]}}
faults:
  - {at: 16s, for: 1s, crash: {hosts: [3]}}
  - {at: 29s, for: 10s, pause: {hosts: [2]}}
expect:
  sometimes: [policy-inherited, host-failed]
