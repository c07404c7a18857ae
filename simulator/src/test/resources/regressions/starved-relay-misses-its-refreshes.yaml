name: starved-relay-misses-its-refreshes
description: "A starved relay dropped the probes that refresh a circuit, and let it expire while frames used it (INV-SEC-3)."
seed: 187023618245
duration: 167s
hosts:
  - {name: h1}
  - {name: h2}
  - {name: h3}
  - {name: h4, role: worker, networks: [blue]}
  - {name: h5, role: worker}
  - {name: h6, role: worker}
  - {name: h7}
  - {name: h8, config: {relay: {enabled: "false"}}, role: worker, networks: [blue]}
  - {name: h9, config: {relay: {enabled: "false"}}}
network: {latency: {median: 500us, p99: 1ms}, loss: 2.6%, duplicate: 0.8%, mtu: 1500}
config: {gossip: {datagramBudget: "600B", gossipInterval: 100ms, reconnectMax: 3s, syncInterval: 15s, tombstone: 1m}}
workload:
  - {at: 4500ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 5500ms, attach: {network: blue, perHost: 1, hosts: [1, 9], labels: {app: web}}}
  - {at: 5500ms, attach: {network: blue, perHost: 1, hosts: [1, 3], labels: {app: db}, dns: true}}
  - {at: 5500ms, attach: {network: blue, perHost: 1, labels: {app: job}, dns: true}}
  - {at: 5500ms, attach: {network: blue, perHost: 1, hosts: [8], labels: {weft.ingress-bandwidth: 2mbit}}}
  - {at: 6100ms, limitBandwidth: {network: blue, ingress: 1gbit, egress: unlimited}}
  - {at: 6500ms, createService: {network: blue, name: job, select: {app: job}, algorithm: least-connections, healthInterval: 500ms, maxFails: 2, ejectTime: 0s}}
  - {at: 6500ms, attach: {network: blue, perHost: 1, hosts: [8], labels: {app: job, version: stable}}}
  - {at: 7100ms, createService: {network: blue, name: web, select: {app: web}, algorithm: source-hash, healthInterval: 2s, maxFails: 2, ejectTime: 10m}}
  - {at: 7100ms, attach: {network: blue, perHost: 1, hosts: [4, 7], labels: {app: web, version: stable}}}
  - {at: 7100ms, attach: {network: blue, perHost: 1, hosts: [5, 9], labels: {app: web, version: canary}}}
  - {at: 7500ms, applyPolicy: {network: blue, name: web, select: {app: db}, allow: [{from: {app: job}, ports: [tcp/80, icmp]}], egress: [{cidr: 10.32.0.0/24, ports: [udp/53]}, {to: {}, ports: [udp/53, icmp]}, {to: {app: db}, ports: [tcp/80, udp/53]}]}}
  - {at: 9s, applyPolicy: {network: blue, name: job, select: {app: web}, allow: []}}
  - {at: 9500ms, splitService: {network: blue, name: web, split: "version=stable:75,canary:25"}}
  - {at: 10700ms, splitService: {network: blue, name: job, split: "version=stable:100,canary:0"}}
  - {at: 21900ms, removeService: {network: blue, name: web}}
  - {at: 30900ms, splitService: {network: blue, name: web, split: "version=stable:90,canary:10"}}
  - {at: 37900ms, limitBandwidth: {network: blue, ingress: 500kbit, egress: 10mbit}}
  - {at: 63100ms, createService: {network: blue, name: web, select: {app: job}, algorithm: round-robin, healthInterval: 2s, maxFails: 3, ejectTime: 10m}}
  - {at: 63100ms, attach: {network: blue, perHost: 1, hosts: [5], labels: {app: job, version: canary}}}
  - {at: 67700ms, splitService: {network: blue, name: web, split: "version=stable:75,canary:25"}}
  - {at: 103800ms, drainBackends: {network: blue, name: web, hosts: [7]}}
  - {at: 111700ms, rotateTunnelKeys: {}}
  - {at: 112s, until: 141400ms, failBackends: {network: blue, hosts: [6, 9]}}
  - {at: 114700ms, applyPolicy: {network: blue, name: job, select: {app: web}, egress: [{to: {app: job}, ports: [tcp/5000-6000, udp/53]}, {to: {app: job}, ports: [udp/53, icmp]}, {cidr: 10.32.0.0/24, ports: [udp/53]}]}}
  - {at: 118300ms, until: 166200ms, failBackends: {network: blue, hosts: [8]}}
  - {at: 121500ms, applyPolicy: {network: blue, name: job, select: {}, allow: [{from: {app: web}, ports: [tcp/80, icmp]}, {from: {app: db}}]}}
  - {at: 127300ms, removePolicy: {network: blue, name: job}}
faults:
  - {at: 8s, for: 29900ms, ring: {}}
  - {at: 34194ms, for: 4100ms, loss: {hosts: [4], rate: 18%}}
  - {at: 36s, for: 84s, cpu: {hosts: [1, 2, 3, 4, 5, 6, 7, 8, 9], cores: 0.021}}
  - {at: 83936ms, for: 7600ms, ring: {}}
  - {at: 89936ms, for: 7200ms, partition: [[1, 2, 5], [3, 4, 5, 6, 7, 8, 9]]}
expect:
  convergedWithin: 1m
  invariants: all
