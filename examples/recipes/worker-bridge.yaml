version: 1
changes:
  - hosts: w1
    bridge: { name: br0, ports: [eth0] }
