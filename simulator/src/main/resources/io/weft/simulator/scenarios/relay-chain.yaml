name: relay-chain
description: "Hosts reach only their neighbours, the shortcut declines to relay, and the order changes."
seed: 1
duration: 100s
hosts: [a, b, c, d, {name: e, config: {relay: {enabled: false}}}]
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 10s, traffic: {network: blue}}
  - {at: 40s, rotateTunnelKeys: {}}
faults:
  - {at: 15s, for: 35s, partition: [[a, b], [b, c], [c, d], [d, e], [e, a]]}
  - {at: 50s, for: 35s, partition: [[a, c], [c, b], [b, d], [d, e], [e, a]]}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [frame-relayed, frame-multi-hop]
