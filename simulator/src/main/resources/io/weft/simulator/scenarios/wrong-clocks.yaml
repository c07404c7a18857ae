name: wrong-clocks
description: "Wall clocks jump by minutes and drift: timing may affect ordering, but never safety."
seed: 1
duration: 120s
hosts:
  - {name: h1}
  - {name: h2, clockDrift: 1.02}
  - {name: h3, clockDrift: 0.98}
  - {name: h4}
  - {name: h5}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 2s, churn: {network: blue, fraction: 10%}}
faults:
  - {at: 20s, clockJump: {hosts: [1], by: -90s}}
  - {at: 30s, clockJump: {hosts: [2, 3], by: 10m}}
  - {at: 35s, for: 30s, clockDrift: {hosts: [4], rate: 1.05}}
  - {at: 40s, for: 3s, crash: {hosts: [1]}}
expect:
  convergedWithin: 60s
  invariants: all
