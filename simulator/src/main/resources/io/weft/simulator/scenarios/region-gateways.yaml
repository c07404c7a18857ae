name: region-gateways
description: "Two regions talk only through their gateways, and one gateway loses power."
seed: 1
duration: 80s
hosts:
  - {region: eu, labels: {region-gateway: "true"}}
  - {region: eu, labels: {region-gateway: "true"}}
  - {region: eu}
  - {region: us, labels: {region-gateway: "true"}}
  - {region: us, labels: {region-gateway: "true"}}
  - {region: us}
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 1}}
  - {at: 25s, rotateTunnelKeys: {}}
faults:
  - {at: 35s, for: 35s, crash: {hosts: [1], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [frame-relayed, frame-multi-hop]
