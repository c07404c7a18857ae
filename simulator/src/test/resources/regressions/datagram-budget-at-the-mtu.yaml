description: "INV-SYN-1: missing records were sent only in datagrams that exceeded the MTU once encrypted."
seed: 300528
duration: 67s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
  - {name: h4, region: us}
  - {name: h5, region: eu}
  - {name: h6, region: us}
  - {name: h7, region: eu}
  - {name: h8, region: us}
  - {name: h9, region: eu}
network: {latency: {median: 5ms, p99: 20ms}, reorder: 5%, mtu: 1400}
links:
  - {between: [eu, us], latency: {median: 40ms, p99: 80ms}}
config: {gossip: {datagramBudget: "1400B", gossipInterval: 100ms, probeInterval: 800ms, reconnectMax: 3s, syncInterval: 10s}, registry: {quarantine: 10m}}
workload:
  - {at: 5600ms, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6600ms, attach: {network: blue, perHost: 3}}
  - {at: 7600ms, every: 1s, until: 67s, churn: {network: blue, fraction: 26%}}
faults:
  - {at: 8s, wipe: {hosts: [8]}}
  - {at: 13601ms, for: 2400ms, isolate: {hosts: [6]}}
  - {at: 14401ms, for: 2400ms, isolate: {hosts: [9]}}
  - {at: 15201ms, for: 2400ms, isolate: {hosts: [3]}}
  - {at: 20891ms, leave: {hosts: [8]}}
  - {at: 24137ms, wipe: {hosts: [8]}}
  - {at: 29430ms, wipe: {hosts: [8]}}
  - {at: 30791ms, join: {hosts: [8]}}
  - {at: 32657ms, for: 11102ms, isolate: {hosts: [9]}}
  - {at: 33450ms, for: 6344ms, isolate: {hosts: [5]}}
  - {at: 34243ms, for: 6344ms, isolate: {hosts: [3]}}
  - {at: 35036ms, for: 9516ms, isolate: {hosts: [1]}}
  - {at: 35829ms, for: 6344ms, isolate: {hosts: [7]}}
  - {at: 36622ms, for: 4758ms, isolate: {hosts: [8]}}
  - {at: 37415ms, for: 5551ms, isolate: {hosts: [6]}}
  - {at: 37710ms, for: 3330ms, isolate: {hosts: [1]}}
  - {at: 38208ms, for: 793ms, isolate: {hosts: [4]}}
  - {at: 38376ms, for: 1332ms, isolate: {hosts: [6]}}
  - {at: 39042ms, for: 1332ms, isolate: {hosts: [5]}}
  - {at: 40828ms, for: 7s, isolate: {hosts: [3]}}
  - {at: 41828ms, for: 4s, isolate: {hosts: [5]}}
  - {at: 42828ms, for: 4s, isolate: {hosts: [8]}}
  - {at: 43828ms, for: 1s, isolate: {hosts: [7]}}
  - {at: 45717ms, corruptFile: {hosts: [8], file: endpoints, bytes: 14}}
  - {at: 49394ms, corruptFile: {hosts: [8], file: registry-log, bytes: 5}}
  - {at: 56497ms, for: 4626ms, isolate: {hosts: [9]}}
  - {at: 57011ms, for: 3598ms, isolate: {hosts: [1]}}
  - {at: 57525ms, for: 5140ms, isolate: {hosts: [7]}}
  - {at: 58039ms, for: 4112ms, isolate: {hosts: [6]}}
  - {at: 58553ms, for: 1542ms, isolate: {hosts: [4]}}
  - {at: 59067ms, for: 2570ms, isolate: {hosts: [5]}}
  - {at: 59581ms, for: 3598ms, isolate: {hosts: [8]}}
  - {at: 62326ms, for: 4100ms, crash: {hosts: [4]}}
expect:
  convergedWithin: 1m
  invariants: all
