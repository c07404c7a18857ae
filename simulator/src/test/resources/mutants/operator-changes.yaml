description: "An operator adds a custom name, a default limit and a declared route."
seed: 1
duration: 12s
hosts: 2
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 3s, attach: {network: blue, dns: true}}
  - {at: 5s, dnsRecord: {network: blue, name: db.corp.example, addresses: [203.0.113.1]}}
  - {at: 5s, limitBandwidth: {network: blue, egress: 10mbit}}
  - {at: 5s, declareRoute: {network: blue, subnet: 198.51.100.0/24, hosts: [1]}}
expect:
  convergedWithin: 30s
  invariants: all
