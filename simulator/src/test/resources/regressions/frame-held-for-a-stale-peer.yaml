description: "INV-POL-1: frames that waited for an on-demand tunnel reached a peer that still knew their address's former owner."
seed: 1
duration: 32s
hosts: 3
config: {mesh: {fullMeshLimit: 1, tunnelIdle: 5s}, gossip: {gossipInterval: 1s}}
workload:
  - {at: 2s, voters: {hosts: [1]}}
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16, reserve: 10.32.255.0/24}}
  - {at: 3s, attach: {network: blue, labels: {app: db}}}
  - {at: 3s, attach: {network: blue, labels: {app: web}}}
  - at: 5s
    applyPolicy: {name: db, network: blue, select: {app: db}, allow: [{from: {app: web}}], egress: [{to: {app: web}}]}
  - {at: 7s, every: 100ms, until: 9s, move: {network: blue, addresses: 12}}
  - {at: 23s, every: 100ms, until: 26s, move: {network: blue, addresses: 12}}
faults:
  - {at: 23s, for: 3s, pause: {hosts: [3]}}
expect:
  sometimes: [stale-frame-held]
