description: "INV-SYN-1: a member declared left returned in the same generation, whose versions its peers had forgotten."
seed: 861064593032
duration: 41s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
  - {name: h7, region: eu}
network: {latency: {median: 500us, p99: 5ms}, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}, duplicate: 2%, bandwidth: 100Mbit, mtu: 1400}
workload:
  - {at: 41s, removeHost: {host: 7}}
faults:
  - {at: 21100ms, for: 19700ms, partition: [[2, 3, 4, 6], [1, 5, 7]]}
expect:
  convergedWithin: 1m
  invariants: all
