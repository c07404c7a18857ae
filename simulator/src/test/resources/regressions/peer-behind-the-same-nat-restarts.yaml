name: peer-behind-the-same-nat-restarts
description: "A restarted peer did not report the shared NAT yet, so its neighbour moved to UDP, which the peer did not accept (INV-NET-4)."
seed: 954142218955
duration: 35s
hosts:
  - {name: h1, region: eu, labels: {region-gateway: "true"}}
  - {name: h2, region: us, labels: {region-gateway: "true"}}
  - {name: h3, region: eu, labels: {region-gateway: "true"}}
  - {name: h4, region: us, labels: {region-gateway: "true"}}
network: {latency: {median: 1ms, p99: 2ms}, duplicate: 1.3%, reorder: 4%, mtu: 9000}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
nats:
  - {hosts: [2, 4], ports: preserved, double: false, udp: true, timeout: 10s}
config: {gossip: {suspicionMultiplier: 3}, mesh: {fullMeshLimit: 2}, raft: {electionTimeout: 800ms}}
workload:
  - {at: 3600ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 4600ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4600ms, attach: {network: green, perHost: 1, labels: {app: job}}}
  - {at: 4600ms, attach: {network: green, perHost: 1, hosts: [2, 3], labels: {weft.ingress-bandwidth: unlimited}}}
  - {at: 4800ms, applyPolicy: {network: green, name: web, select: {app: db}, allow: []}}
  - {at: 5400ms, createService: {network: green, name: job, select: {app: job}}}
  - {at: 5600ms, attach: {network: blue, perHost: 1}}
  - {at: 5700ms, limitBandwidth: {network: green, ingress: 1gbit, egress: 1gbit}}
  - {at: 6600ms, every: 6s, until: 35s, churn: {network: blue, fraction: 17%}}
  - {at: 25500ms, rotateTunnelKeys: {}}
faults:
  - {at: 8s, for: 14700ms, ring: {}}
  - {at: 23015ms, for: 3800ms, partition: [[1, 3, 4], [2]]}
  - {at: 34839ms, upgrade: {hosts: [2], config: {gossip: {gossipInterval: 100ms, syncInterval: 15s}}}}
expect:
  convergedWithin: 1m
  invariants: all
