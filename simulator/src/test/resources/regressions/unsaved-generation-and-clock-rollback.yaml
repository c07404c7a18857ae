description: "INV-MEM-3: after an unsaved start and a clock rollback, a host must raise its generation past the one that its peers hold."
seed: 1
duration: 35s
hosts: 3
faults:
  - {at: 6s, for: 1s, crash: {hosts: [2]}}
  - {at: 9s, for: 1s, crash: {hosts: [2]}}
  - {at: 12s, for: 1s, crash: {hosts: [2]}}
  - {at: 15s, for: 18s, fullDisk: {hosts: [2]}}
  - {at: 16s, for: 1s, crash: {hosts: [2]}}
  - {at: 19s, for: 4s, pause: {hosts: [2]}}
  - {at: 25s, clockJump: {hosts: [2], by: -60s}}
  - {at: 26s, for: 5s, isolate: {hosts: [2]}}
  - {at: 27s, for: 1s, crash: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
  sometimes: [started-on-full-disk]
