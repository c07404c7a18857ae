description: "INV-MEM-5: all seeds but the last had moved, and that one was never probed."
seed: 301202
duration: 92s
hosts: 8
network: {latency: {median: 2ms, p99: 20ms}, duplicate: 0.2%, bandwidth: 100Mbit, mtu: 1500}
config: {gossip: {probeInterval: 1500ms}}
workload:
  - {at: 5200ms, createNetwork: {name: blue, subnet: 10.32.0.0/22}}
  - {at: 6200ms, attach: {network: blue, perHost: 1}}
  - {at: 7200ms, every: 2s, until: 92s, churn: {network: blue, fraction: 30%}}
faults:
  - {at: 8s, for: 26200ms, pause: {hosts: [2, 3, 7]}}
  - {at: 9248ms, for: 2100ms, delay: {hosts: [8], by: 240ms}}
  - {at: 10088ms, for: 19900ms, clockDrift: {hosts: [4], rate: 0.99}}
  - {at: 11198ms, for: 19100ms, delay: {hosts: [2], by: 150ms}}
  - {at: 12042ms, wipe: {hosts: [4]}}
  - {at: 12816ms, for: 4600ms, crash: {hosts: [2], loseUnsynced: true, tornWrite: true}}
  - {at: 13992ms, for: 29600ms, clockDrift: {hosts: [1], rate: 0.99}}
  - {at: 14775ms, for: 2400ms, crash: {hosts: [8]}}
  - {at: 15346ms, for: 27500ms, block: {between: [[1, 3, 7], [2, 4, 5, 6, 8]], protocol: udp}}
  - {at: 16434ms, for: 27200ms, pause: {hosts: [1, 6, 8]}}
  - {at: 17076ms, for: 13900ms, pause: {hosts: [1]}}
  - {at: 18546ms, for: 8300ms, block: {between: [[2, 4, 6, 7, 8], [1, 3, 5]], protocol: tcp}}
  - {at: 19819ms, for: 10100ms, block: {between: [[1, 2, 3, 5, 7, 8], [4, 6]], protocol: udp}}
  - {at: 21056ms, address: {host: 7, to: 10.0.200.1}}
  - {at: 22523ms, wipe: {hosts: [4]}}
  - {at: 23036ms, address: {host: 1, to: 10.0.200.2}}
  - {at: 24261ms, address: {host: 7, to: 10.0.200.3}}
  - {at: 24866ms, for: 2400ms, clockDrift: {hosts: [2], rate: 1.05}}
  - {at: 25700ms, for: 28600ms, block: {between: [[2, 3, 5, 6], [1, 4, 7, 8]], protocol: udp}}
  - {at: 26238ms, for: 2400ms, pause: {hosts: [4]}}
  - {at: 27261ms, for: 22700ms, crash: {hosts: [2, 6]}}
  - {at: 28414ms, for: 1300ms, block: {between: [[2, 3, 5, 7, 8], [1, 4, 6]], protocol: tcp}}
  - {at: 29884ms, wipe: {hosts: [4]}}
  - {at: 31359ms, for: 6100ms, delay: {hosts: [2], by: 1830ms}}
  - {at: 32174ms, for: 18400ms, pause: {hosts: [4]}}
  - {at: 33091ms, for: 13500ms, delay: {hosts: [4, 5], by: 990ms}}
  - {at: 33649ms, wipe: {hosts: [4]}}
  - {at: 34680ms, for: 19500ms, clockDrift: {hosts: [3], rate: 0.97}}
  - {at: 35876ms, for: 15300ms, pause: {hosts: [2, 3, 6, 8]}}
  - {at: 36757ms, wipe: {hosts: [4]}}
  - {at: 38210ms, for: 16200ms, block: {between: [[2], [1, 3, 4, 5, 6, 7, 8]], protocol: udp}}
  - {at: 38817ms, for: 4700ms, delay: {hosts: [5, 8], by: 1340ms}}
  - {at: 40230ms, wipe: {hosts: [4]}}
  - {at: 41069ms, for: 27700ms, clockDrift: {hosts: [3, 7], rate: 1.03}}
  - {at: 41951ms, for: 23800ms, block: {between: [[1, 2, 3, 4, 6, 7, 8], [5]], protocol: tcp}}
  - {at: 42836ms, for: 18600ms, clockDrift: {hosts: [8], rate: 0.95}}
  - {at: 43782ms, wipe: {hosts: [4]}}
  - {at: 44312ms, address: {host: 3, to: 10.0.200.4}}
  - {at: 45617ms, for: 14600ms, pause: {hosts: [6]}}
  - {at: 47008ms, for: 17600ms, crash: {hosts: [3, 8], loseUnsynced: true, tornWrite: true}}
  - {at: 47561ms, address: {host: 6, to: 10.0.200.5}}
  - {at: 48963ms, for: 26400ms, block: {between: [[8], [1, 2, 3, 4, 5, 6, 7]], protocol: tcp}}
  - {at: 50385ms, for: 24900ms, clockDrift: {hosts: [7], rate: 0.95}}
  - {at: 51851ms, address: {host: 5, to: 10.0.200.6}}
  - {at: 52605ms, for: 5200ms, pause: {hosts: [6]}}
  - {at: 53368ms, for: 20200ms, crash: {hosts: [4], loseUnsynced: true, tornWrite: true}}
  - {at: 54501ms, for: 7600ms, delay: {hosts: [2, 6], by: 210ms}}
  - {at: 55579ms, for: 22800ms, delay: {hosts: [3, 4], by: 1300ms}}
  - {at: 56177ms, for: 17700ms, block: {between: [[1, 2, 3, 7], [4, 5, 6, 8]], protocol: udp}}
  - {at: 56812ms, for: 3100ms, block: {between: [[3, 4, 5], [1, 2, 6, 7, 8]], protocol: tcp}}
  - {at: 57450ms, wipe: {hosts: [4]}}
  - {at: 58059ms, address: {host: 2, to: 10.0.200.7}}
  - {at: 59438ms, address: {host: 4, to: 10.0.200.8}}
  - {at: 60686ms, for: 12700ms, clockDrift: {hosts: [2, 6, 8], rate: 0.96}}
  - {at: 61437ms, for: 900ms, crash: {hosts: [3]}}
  - {at: 62018ms, wipe: {hosts: [4]}}
  - {at: 62532ms, for: 3100ms, clockDrift: {hosts: [2, 3, 4, 5, 6, 7, 8], rate: 0.95}}
  - {at: 63202ms, address: {host: 6, to: 10.0.200.9}}
  - {at: 64180ms, for: 10200ms, crash: {hosts: [8], loseUnsynced: true, tornWrite: true}}
  - {at: 64939ms, for: 3300ms, clockDrift: {hosts: [6], rate: 1.05}}
  - {at: 65722ms, wipe: {hosts: [4]}}
  - {at: 66457ms, for: 5900ms, pause: {hosts: [2, 4]}}
  - {at: 67776ms, address: {host: 6, to: 10.0.200.10}}
  - {at: 68483ms, for: 6900ms, crash: {hosts: [7]}}
  - {at: 68991ms, for: 6600ms, clockDrift: {hosts: [5], rate: 0.98}}
  - {at: 70471ms, address: {host: 5, to: 10.0.200.11}}
  - {at: 71456ms, for: 8500ms, pause: {hosts: [1, 2, 4, 6]}}
  - {at: 72182ms, for: 4400ms, crash: {hosts: [6]}}
  - {at: 72820ms, for: 7100ms, block: {between: [[4], [1, 2, 3, 5, 6, 7, 8]], protocol: udp}}
  - {at: 73410ms, for: 4400ms, crash: {hosts: [5], loseUnsynced: true, tornWrite: true}}
  - {at: 74883ms, for: 4500ms, pause: {hosts: [4, 8]}}
  - {at: 75864ms, for: 2500ms, block: {between: [[1, 3, 4, 6, 7, 8], [2, 5]], protocol: tcp}}
  - {at: 76720ms, address: {host: 1, to: 10.0.200.12}}
  - {at: 77551ms, for: 1200ms, clockDrift: {hosts: [3, 8], rate: 0.98}}
  - {at: 78524ms, for: 700ms, block: {between: [[3, 4, 5, 7, 8], [1, 2, 6]], protocol: tcp}}
  - {at: 79290ms, for: 600ms, pause: {hosts: [1]}}
expect:
  convergedWithin: 1m
  invariants: all
