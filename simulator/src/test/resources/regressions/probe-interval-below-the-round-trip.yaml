description: "INV-MEM-2: the probe timeout was capped at three intervals, so distant members stayed suspect."
seed: 1
duration: 12s
hosts: 3
network: {latency: {median: 150ms, p99: 250ms}}
config: {gossip: {probeInterval: 50ms, probeTimeout: 25ms, localHealthMax: 0}}
expect:
  convergedWithin: 30s
