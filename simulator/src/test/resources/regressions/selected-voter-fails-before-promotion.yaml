description: "INV-MEM-5: a host was selected to replace a voter and was lost before its promotion. It kept its place for the whole replacement delay, and the outgoing voter could not leave."
seed: 1
duration: 30s
hosts: 3
nats:
  - {hosts: [3], ports: preserved}
# Slow probes let the leader start the swap while host 1's first identity still seems alive.
config: {gossip: {probeInterval: 10s}}
faults:
  - {at: 20s, wipe: {hosts: [1]}}
  - {at: 24s, wipe: {hosts: [1]}}
expect:
  convergedWithin: 3m
  invariants: all
