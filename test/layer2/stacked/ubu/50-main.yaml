network:
  version: 2
  ethernets:
    eth0: {}
    eth1: {}
  bonds:
    bond0:
      interfaces: [eth0, eth1]
      parameters: { mode: active-backup, mii-monitor-interval: 100 }
      addresses: [10.1.0.12/24]
      routes:
        - to: default
          via: 10.1.0.1
  vlans:
    bond0.30: { id: 30, link: bond0, addresses: [10.30.0.12/24] }
