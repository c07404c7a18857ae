name: detour-while-an-inherited-sa-is-in-use
description: "A host moved to a relay while it still sent on the SA that its restarted peer had inherited (INV-NET-4)."
seed: 21
duration: 22s
hosts:
  - {name: h1}
  - {number: 5, name: h5}
  - {name: h6}
network: {latency: {median: 10ms, p99: 40ms}, loss: 1%, duplicate: 1.4%, mtu: 1500}
config: {mesh: {fullMeshLimit: 2}}
workload:
  - {at: 7s, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 7800ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 7900ms, createService: {network: gold, name: job, select: {app: job}}}
  - {at: 8s, attach: {network: gold, perHost: 1, labels: {app: job}}}
faults:
  - {at: 8s, for: 6500ms, isolate: {hosts: [5]}}
  - {at: 12156ms, for: 9800ms, loss: {hosts: [6], rate: 40%}}
  - {at: 15200ms, for: 1s, crash: {hosts: [6]}}
expect:
  convergedWithin: 1m
  invariants: all
