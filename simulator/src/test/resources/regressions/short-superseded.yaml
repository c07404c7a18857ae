description: "INV-NET-4: a restarted host's old records expired before all of its new ones had arrived."
seed: 1
duration: 20s
hosts: 4
config: {gossip: {datagramBudget: 600B, superseded: 100ms}}
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 3s, attach: {network: blue, perHost: 6}}
faults:
  - {at: 10s, for: 10s, block: {between: [[1, 2], [3, 4]], protocol: tcp}}
  - {at: 12s, for: 1s, crash: {hosts: [1]}}
