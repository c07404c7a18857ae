description: "INV-NET-4: the check required frames from a worker's block that a full disk had kept out of the saved replica."
seed: 1
duration: 25s
hosts: [a, b, c, {name: w, role: worker}]
workload:
  - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
  - {at: 3s, attach: {network: blue, hosts: [c]}}
  - {at: 11s, attach: {network: blue, hosts: [w]}}
faults:
  - {at: 10s, for: 15s, fullDisk: {hosts: [c]}}
  - {at: 16s, for: 1s, crash: {hosts: [c]}}
expect:
  sometimes: [worker-attached, started-on-full-disk]
