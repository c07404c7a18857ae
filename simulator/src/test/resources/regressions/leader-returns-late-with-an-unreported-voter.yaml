name: leader-returns-late-with-an-unreported-voter
description: "The only voter stops just after proposing a second, and returns long after that one is wiped. The quorum is lost, so a worker cannot learn of a policy."
seed: 187023617154
duration: 45s
hosts:
  - {name: h1}
  - {name: h2}
  - {name: h3}
  - {name: h4, role: worker, networks: [blue, green]}
network: {latency: {median: 500us, p99: 5ms}, mtu: 1500}
workload:
  - {at: 4400ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 5400ms, attach: {network: blue, perHost: 1, hosts: [2, 3, 4], labels: {app: db}}}
  - {at: 9700ms, applyPolicy: {network: blue, name: web, select: {app: db}, allow: []}}
faults:
  - {at: 8752ms, leave: {hosts: [2]}}
  - {at: 9272ms, upgrade: {hosts: [1, 2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 10742ms, for: 27100ms, pause: {hosts: [4]}}
  - {at: 12203ms, wipe: {hosts: [2]}}
  - {at: 15500ms, for: 15s, fullDisk: {hosts: [1]}}
  - {at: 16537ms, for: 27600ms, crash: {hosts: [1]}}
  - {at: 21779ms, wipe: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
