name: leader-stops-while-it-adds-a-voter
description: "The only voter stops just after proposing a second, which is then wiped. The quorum is lost, so INV-RAFT-2 does not apply."
seed: 187023617154
duration: 22s
hosts: 3
network: {latency: {median: 500us, p99: 5ms}, mtu: 1500}
faults:
  - {at: 8752ms, leave: {hosts: [2]}}
  - {at: 9272ms, upgrade: {hosts: [2, 3], config: {gossip: {gossipInterval: 300ms, syncInterval: 15s}}}}
  - {at: 12203ms, wipe: {hosts: [2]}}
  - {at: 15500ms, for: 15s, fullDisk: {hosts: [1]}}
  - {at: 21779ms, wipe: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
