name: off-past-expiry
description: "The whole cluster is off until its certificates have expired, and again until its CA has."
seed: 1
duration: 120s
hosts: 4
workload:
  - {at: 5s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 6s, attach: {network: blue, perHost: 2}}
  - {at: 10s, every: 4s, churn: {network: blue, fraction: 20%}}
  - {at: 115s, attach: {network: blue, perHost: 1}}
faults:
  - {at: 20s, for: 5s, crash: {hosts: [1, 2, 3, 4]}}
  - {at: 22s, clockJump: {hosts: [1, 2, 3, 4], by: 48000h}}
  - {at: 60s, for: 5s, crash: {hosts: [1, 2, 3, 4]}}
  - {at: 62s, clockJump: {hosts: [1, 2, 3, 4], by: 48000h}}
expect:
  convergedWithin: 60s
  invariants: all
  sometimes: [certificate-renewed, ca-rotated]
