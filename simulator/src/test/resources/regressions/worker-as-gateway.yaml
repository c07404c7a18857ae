description: "INV-NET-6: a simulated worker never got approval to be its region's gateway."
seed: 1
duration: 50s
hosts:
  - {name: a, region: eu}
  - {name: b, region: us, labels: {region-gateway: "true"}}
  - {name: w, region: us, labels: {region-gateway: "true"}, role: worker}
  - {name: c, region: us}
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 3s, attach: {network: blue}}
faults:
  - {at: 12s, for: 38s, isolate: {hosts: [b]}}
expect:
  sometimes: [worker-attached, frame-relayed]
