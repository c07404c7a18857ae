name: address-returns-before-a-key-rotation
description: "An address returns to a host, whose peer still has the entry of the deleted endpoint. Its removal is no loss by key rotation (INV-SEC-3)."
seed: 187023619452
duration: 154499ms
hosts: 8
network: {latency: {median: 2ms, p99: 20ms}, duplicate: 2%, mtu: 1500}
config: {gossip: {deadRetention: 1m, gossipNodes: 4, probeInterval: 1500ms, syncInterval: 15s, tombstone: 1m}, raft: {electionTimeout: 1s}, registry: {quarantine: 30s}}
workload:
  - {at: 6100ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 6300ms, createNetwork: {name: gold, subnet: 10.40.0.0/20, reserve: 10.40.15.0/24}}
  - {at: 7100ms, attach: {network: blue, perHost: 3}}
  - {at: 7300ms, every: 1600ms, until: 99s, move: {network: gold, addresses: 2}}
  - {at: 7300ms, attach: {network: gold, perHost: 1, hosts: [1, 4], labels: {app: web}, dns: true}}
  - {at: 7300ms, attach: {network: gold, perHost: 1, hosts: [3, 6, 7], labels: {app: db}}}
  - {at: 7300ms, attach: {network: gold, perHost: 1, labels: {app: job}, dns: true}}
  - {at: 8100ms, every: 1s, until: 99s, churn: {network: blue, fraction: 41%}}
  - {at: 10s, createService: {network: gold, name: web, select: {app: web}, algorithm: round-robin, healthInterval: 5s, maxFails: 3, ejectTime: 10s}}
  - {at: 10s, attach: {network: gold, perHost: 1, hosts: [5, 7], labels: {app: web, version: canary}}}
  - {at: 11100ms, splitService: {network: gold, name: web, split: "version=stable:75,canary:25"}}
  - {at: 12s, applyPolicy: {network: gold, name: web, select: {app: db}, allow: [{}], egress: [{to: {}, ports: [tcp/5000-6000]}, {to: {app: job}, ports: [tcp/5000-6000, udp/53]}, {to: {app: db}, ports: [tcp/80, tcp/5000-6000]}]}}
  - {at: 12900ms, advertiseRoute: {network: gold, subnet: 192.0.2.0/24, hosts: [4], metric: 10}}
  - {at: 12900ms, advertiseRoute: {network: gold, subnet: 192.0.2.0/24, hosts: [5], metric: 10}}
  - {at: 16200ms, rotateGossipKey: {}}
  - {at: 37700ms, rotateTunnelKeys: {}}
  - {at: 39900ms, rotateTunnelKeys: {}}
  - {at: 53100ms, voters: {count: 3, replaceAfter: 20s}}
  - {at: 57500ms, rotateTunnelKeys: {}}
  - {at: 77900ms, removeHost: {host: 2}}
  - {at: 94s, applyPolicy: {network: gold, name: web, select: {}, allow: [{from: {app: db}, ports: [tcp/80, icmp]}]}}
  - {at: 98600ms, applyPolicy: {network: gold, name: web, select: {app: web}, allow: []}}
faults:
  - {at: 24s, for: 25s, cpu: {hosts: [1, 2, 3, 4, 5, 6, 7, 8], cores: 0.176, shared: true}}
  - {at: 34562ms, leave: {hosts: [2]}}
  - {at: 44362ms, join: {hosts: [2]}}
  - {at: 48389ms, leave: {hosts: [2]}}
  - {at: 52589ms, join: {hosts: [2]}}
expect:
  convergedWithin: 62500ms
  invariants: all
