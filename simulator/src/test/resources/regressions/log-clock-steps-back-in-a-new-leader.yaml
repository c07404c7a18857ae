name: log-clock-steps-back-in-a-new-leader
description: "A new leader repeated a heartbeat without pause after its log clock stepped back (INV-LOAD-1)."
seed: 310927285031
duration: 19s
hosts:
  - {number: 2, name: h2}
  - {name: h3}
  - {name: h4}
network: {latency: {median: 500us, p99: 50ms}, mtu: 1500}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8s, every: 2s, until: 19s, write: {}}
  - {at: 13800ms, rotateTunnelKeys: {}}
faults:
  - {at: 10s, for: 1700ms, crash: {hosts: [3, 4]}}
  - {at: 15690ms, for: 1600ms, crash: {hosts: [3, 4], loseUnsynced: true}}
  - {at: 15800ms, clockJump: {hosts: [3], by: -208329ms}}
  - {at: 18909ms, for: 600ms, crash: {hosts: [3]}}
expect:
  convergedWithin: 1m
  invariants: all
