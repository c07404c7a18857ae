name: backends-fail
description: "A service avoids backends that fail their health checks or are cut off."
seed: 1
duration: 110s
hosts: 4
workload:
  - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 4s, attach: {network: blue, hosts: [1]}}
  - {at: 4s, attach: {network: blue, hosts: [2, 3, 4], labels: {app: web}}}
  - {at: 8s, createService: {name: web, network: blue, select: {app: web}}}
  - {at: 15s, until: 55s, failBackends: {network: blue, hosts: [2]}}
faults:
  - {at: 60s, for: 40s, partition: [[1, 2], [3, 4]]}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [backend-avoided]
