name: endpoint-is-detached-twice
description: "The refusal of a second detach made the checker expect frames from the endpoint again (INV-POL-2)."
seed: 752073344773
duration: 39s
hosts:
  - {name: h1}
  - {name: h2}
  - {number: 4, name: h4}
  - {name: h5}
  - {name: h6}
  - {name: h7}
network: {latency: {median: 500us, p99: 5ms}, mtu: 1500}
workload:
  - {at: 9700ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 10700ms, attach: {network: blue, perHost: 1, hosts: [2, 5, 6], labels: {app: web}}}
  - {at: 10700ms, attach: {network: blue, perHost: 1, hosts: [1, 7], labels: {app: db}}}
  - {at: 10700ms, attach: {network: blue, perHost: 1, labels: {app: job}}}
  - {at: 11700ms, every: 5500ms, until: 39s, churn: {network: blue, fraction: 38%}}
  - {at: 16300ms, applyPolicy: {network: blue, name: web, select: {app: job}, allow: [{from: {}}]}}
  - {at: 25700ms, attach: {network: blue, perHost: 1, hosts: [1, 2, 4, 6, 7]}}
faults:
  - {at: 21152ms, for: 17500ms, pause: {hosts: [6]}}
  - {at: 23100ms, for: 15s, fullDisk: {hosts: [6]}}
  - {at: 23700ms, for: 1s, crash: {hosts: [6, 7]}}
expect:
  convergedWithin: 1m
  invariants: all
