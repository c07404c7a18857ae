name: join-retried-through-a-former-voter
description: >-
  Host 3 starts to join through host 1, which then leaves the voters. Host 3 retried through host 1 although it knew
  that host 2 had taken over.
seed: 1
duration: 20s
hosts: 3
network: {latency: {median: 200us, p99: 400us}}
config: {raft: {electionTimeout: 1s}}
workload:
  - {at: 1s, voters: {hosts: [1]}}
  - {at: 10s, voters: {hosts: [1, 2, 3]}}
  - {at: 10100ms, voters: {hosts: [2]}}
  - {at: 19s, voters: {hosts: [3]}}
faults:
  - {at: 10200ms, for: 7s, isolate: {hosts: [3]}}
expect:
  convergedWithin: 40s
  invariants: all
