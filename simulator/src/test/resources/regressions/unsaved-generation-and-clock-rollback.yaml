description: "INV-MEM-3: after an unsaved start and a clock rollback, a host must raise its generation past the one that its peers hold. The repeated crash uses up its spare generations first."
seed: 1
duration: 52s
hosts: 3
faults:
  - {at: 6s, for: 1s, crash: {hosts: [2]}}
  - {at: 9s, for: 1s, crash: {hosts: [2]}}
  - {at: 12s, for: 1s, crash: {hosts: [2]}}
  - {at: 15s, for: 35s, fullDisk: {hosts: [2]}}
  - {at: 16s, every: 1s, until: 31s, for: 200ms, crash: {hosts: [2]}}
  - {at: 33s, for: 1s, crash: {hosts: [2]}}
  - {at: 36s, for: 4s, pause: {hosts: [2]}}
  - {at: 42s, clockJump: {hosts: [2], by: -60s}}
  - {at: 43s, for: 5s, isolate: {hosts: [2]}}
  - {at: 44s, for: 1s, crash: {hosts: [2]}}
expect:
  convergedWithin: 1m
  invariants: all
  sometimes: [started-on-full-disk]
