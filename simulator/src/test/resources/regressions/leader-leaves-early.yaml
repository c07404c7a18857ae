description: "INV-MEM-5: the leader left after one acknowledgement, and the third voter kept leading in an older term."
seed: 20063
duration: 92s
hosts:
  - {name: h1, region: eu}
  - {name: h2, region: us}
  - {name: h3, region: eu}
network: {latency: {median: 100us, p99: 1ms}, loss: 0.4%, duplicate: 1.6%, reorder: 5%, mtu: 1500}
links:
  - {between: [eu, us], latency: {median: 20ms, p99: 40ms}}
config: {gossip: {datagramBudget: "1400B", deadRetention: 1m, gossipInterval: 400ms, probeInterval: 1500ms, syncInterval: 3s, tombstone: 1m}}
workload:
  - {at: 3300ms, createNetwork: {name: green, subnet: 10.33.0.0/16}}
  - {at: 4300ms, attach: {network: green, perHost: 1}}
  - {at: 5300ms, every: 7500ms, until: 92s, churn: {network: green, fraction: 6%}}
  - {at: 7500ms, createNetwork: {name: red, subnet: 10.34.0.0/20}}
  - {at: 8500ms, attach: {network: red, perHost: 3}}
  - {at: 9600ms, createNetwork: {name: blue, subnet: 10.32.0.0/20}}
  - {at: 10600ms, attach: {network: blue, perHost: 3}}
faults:
  - {at: 8s, for: 2200ms, partition: [[2, 3], [1]]}
  - {at: 10595ms, for: 29100ms, partition: [[1, 3], [2]], oneWay: true}
  - {at: 12576ms, for: 8400ms, delay: {hosts: [1, 2, 3], by: 1850ms}}
  - {at: 14343ms, for: 11500ms, ring: {}}
  - {at: 15890ms, for: 27400ms, partition: [[1, 3], [1, 2]]}
  - {at: 17924ms, for: 13s, delay: {hosts: [1], by: 1190ms}}
  - {at: 21546ms, for: 6400ms, crash: {hosts: [3], loseUnsynced: true, tornWrite: true}}
  - {at: 23529ms, for: 23830ms, isolate: {hosts: [2]}}
  - {at: 26240ms, for: 8400ms, slowDisk: {hosts: [2], factor: 9}}
  - {at: 28111ms, for: 26800ms, flap: {groups: [[2], [1, 3]], period: 2500ms}}
  - {at: 28295ms, for: 14298ms, isolate: {hosts: [1]}}
  - {at: 31804ms, for: 7900ms, partition: [[1], [2, 3]]}
  - {at: 33061ms, for: 4766ms, isolate: {hosts: [3]}}
  - {at: 34754ms, for: 13200ms, partition: [[1, 2], [1, 3]]}
  - {at: 36089ms, for: 6600ms, partition: [[1, 2], [3]]}
  - {at: 38465ms, leave: {hosts: [2]}}
  - {at: 41465ms, join: {hosts: [2]}}
  - {at: 41984ms, for: 21500ms, ring: {}}
  - {at: 44554ms, for: 27500ms, partition: [[3], [1, 2]]}
  - {at: 47528ms, for: 9100ms, flap: {groups: [[2], [1, 3]], period: 4100ms}}
  - {at: 50338ms, for: 10800ms, ring: {}}
  - {at: 53588ms, for: 9800ms, slowDisk: {hosts: [1, 2], factor: 94}}
  - {at: 56795ms, for: 16300ms, partition: [[1, 3], [2]]}
  - {at: 58761ms, for: 14800ms, partition: [[1, 2], [3]]}
  - {at: 61434ms, for: 6600ms, crash: {hosts: [3], loseUnsynced: true, tornWrite: true}}
  - {at: 64572ms, corruptFile: {hosts: [2], file: registry-log, bytes: 13}}
  - {at: 66460ms, for: 8100ms, delay: {hosts: [1], by: 1540ms}}
  - {at: 69818ms, for: 3200ms, slowDisk: {hosts: [3], factor: 94}}
  - {at: 72263ms, leave: {hosts: [2]}}
  - {at: 72763ms, join: {hosts: [2]}}
  - {at: 74944ms, for: 1s, partition: [[1], [2, 3]], oneWay: true}
expect:
  convergedWithin: 1m
  invariants: all
