description: "INV-SYN-1: two starts on a full disk read the same time, because the clock was set back between them, and chose the same generation."
seed: 1
duration: 25s
hosts: 3
faults:
  - {at: 5s, for: 19s, fullDisk: {hosts: [2, 3]}}
  - {at: 7s, for: 1s, crash: {hosts: [2]}}
  - {at: 7s, for: 1s, crash: {hosts: [3], loseUnsynced: true}}
  - {at: 11s, clockJump: {hosts: [2, 3], by: -5s}}
  - {at: 12s, for: 1s, crash: {hosts: [2]}}
  - {at: 12s, for: 1s, crash: {hosts: [3], loseUnsynced: true}}
expect:
  convergedWithin: 1m
  invariants: all
  sometimes: [started-on-full-disk]
