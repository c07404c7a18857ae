name: elections-hunted
description: "Over slow links, the leader crashes and restarts every five seconds and a voter every two: no term has two leaders."
seed: 1
duration: 90s
hosts: 3
network: {latency: {median: 60ms, p99: 400ms}}
workload:
  - {at: 8s, every: 1s, until: 80s, contend: {networks: 1, users: 2}}
faults:
  - {at: 15s, every: 5s, until: 75s, for: 200ms, crash: {hosts: [leader]}}
  - {at: 16s, every: 2300ms, until: 75s, for: 100ms, crash: {hosts: [3]}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [answers-in-order, leader-changed]
