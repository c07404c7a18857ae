description: "Two identities, of which one names only host 1. Endpoints reuse addresses, and a rogue requests both."
seed: 1
duration: 30s
hosts: [h1, h2, {name: h3, role: rogue}]
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/26}}
  - {at: 5s, attach: {network: blue, labels: {app: web}}}
  - {at: 5s, attach: {network: blue, labels: {app: db}}}
  - {at: 8s, declareIdentity: {name: web, network: blue, select: {app: web}, hosts: [1, 2], lifetime: 10s}}
  - {at: 8s, declareIdentity: {name: db, network: blue, select: {app: db}, hosts: [1], lifetime: 10s}}
  - {at: 10s, every: 4s, until: 25s, churn: {network: blue, fraction: 0.5}}
expect:
  convergedWithin: 30s
  invariants: all
  sometimes: [svid-renewed, svid-refused]
