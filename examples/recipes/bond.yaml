version: 1
changes:
  - hosts: pve1
    bond: { name: bond0, ports: [eno1, eno2], mode: active-backup }
