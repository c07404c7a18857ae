name: peer-without-keys-gets-traffic
description: "A rebooted host sent connections to a backend and an advertiser with which it could not negotiate keys."
duration: 90s
hosts: 3
config: {relay: {enabled: false}}
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue}}
  - {at: 8s, createService: {name: web, network: blue}}
  - {at: 8s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [3], metric: 10}}
  - {at: 8s, advertiseRoute: {network: blue, subnet: 192.168.10.0/24, hosts: [2]}}
  - {at: 20s, attach: {network: blue, hosts: [1]}}
faults:
  - {at: 14s, for: 76s, partition: [[1, 2], [2, 3]]}
  - {at: 15s, for: 2s, crash: {hosts: [1], loseUnsynced: true}}
expect: {convergedWithin: 60s}
