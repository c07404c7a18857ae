description: "INV-NET-4: a late NAT report switched all hosts with the same private address to UDP."
seed: 273221293781
duration: 22s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu, config: {relay: {enabled: "false"}}}
  - {name: h6, region: us, config: {relay: {enabled: "false"}}}
  - {name: h7, region: eu, config: {relay: {enabled: "false"}}}
  - {name: h8, region: us}
network: {latency: {median: 100us, p99: 200us}, duplicate: 0.4%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}}
nats:
  - {hosts: [3, 4], ports: preserved, double: true, udp: true, timeout: 2m}
  - {hosts: [5], ports: random, double: false, udp: true, timeout: 2m}
  - {hosts: [6, 7], ports: preserved, double: false, udp: true, timeout: 30s}
  - {hosts: [8], ports: preserved, double: false, udp: true, timeout: 2m}
config: {esp: {port: 2639}, gossip: {datagramBudget: "1200B", suspicionMultiplier: 4}, raft: {electionTimeout: 2s}}
workload:
  - {at: 3s, rotateGossipKey: {}}
  - {at: 7400ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 8400ms, attach: {network: blue, perHost: 2}}
faults:
  - {at: 1200ms, rebind: {hosts: [8]}}
  - {at: 8s, upgrade: {hosts: [1, 3], config: {gossip: {gossipInterval: 200ms, syncInterval: 15s}}}}
expect:
  convergedWithin: 1m
  invariants: all
