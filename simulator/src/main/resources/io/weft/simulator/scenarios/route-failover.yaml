name: route-failover
description: "A subnet stays routed when its preferred advertiser is cut off from one host, and then loses power."
seed: 1
duration: 110s
hosts: 4
config: {relay: {enabled: false}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, hosts: [1, 2, 3]}}
  - {at: 8s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [4], metric: 10}}
  - {at: 8s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [3]}}
faults:
  - {at: 20s, for: 40s, partition: [[1, 2, 3], [2, 3, 4]]}
  - {at: 80s, crash: {hosts: [4], loseUnsynced: true}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [route-outlived-advertiser]
