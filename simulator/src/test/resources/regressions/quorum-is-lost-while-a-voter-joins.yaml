name: quorum-is-lost-while-a-voter-joins
description: "The checker counted a voter that Raft had not admitted, and expected it to learn of a service (INV-SVC-1)."
seed: 752073344898
duration: 17s
hosts: 3
network: {latency: {median: 1ms, p99: 10ms}, mtu: 1500}
config: {gossip: {syncInterval: 3s}, raft: {electionTimeout: 2s}}
workload:
  - {at: 2200ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 3200ms, attach: {network: green, perHost: 1, hosts: [1, 2, 3], labels: {app: web}}}
  - {at: 9400ms, createService: {network: green, name: web, select: {app: web}, algorithm: source-hash, healthInterval: 2s, maxFails: 3, ejectTime: 10s}}
faults:
  - {at: 8s, for: 26900ms, partition: [[1, 2], [3]], oneWay: true}
  - {at: 16790ms, wipe: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
