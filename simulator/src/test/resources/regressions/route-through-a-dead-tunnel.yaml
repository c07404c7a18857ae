name: route-through-a-dead-tunnel
description: "A host kept routing through an advertiser that only gossip still reached."
duration: 50s
hosts: 3
config: {relay: {enabled: false}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, hosts: [1]}}
  - {at: 6s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [3], metric: 10}}
  - {at: 6s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [2]}}
faults:
  - {at: 12s, for: 38s, partition: [[1, 2], [2, 3]]}
expect: {convergedWithin: 60s}
