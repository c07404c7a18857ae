description: "Restarted hosts republish more than a datagram holds, and reach one peer only over UDP."
seed: 1
duration: 40s
hosts: 4
config: {gossip: {datagramBudget: 600B}}
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 3s, attach: {network: blue, perHost: 6}}
faults:
  - {at: 10s, for: 30s, block: {between: [[1, 2], [3, 4]], protocol: tcp}}
  - {at: 12s, for: 1s, crash: {hosts: [1]}}
  - {at: 18s, for: 1s, crash: {hosts: [3]}}
  - {at: 24s, for: 1s, crash: {hosts: [2]}}
  - {at: 30s, for: 1s, crash: {hosts: [4]}}
expect:
  convergedWithin: 60s
