network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.1.0.12/24]
    eth1:
      addresses: [10.2.0.12/24]
      routes:
        - to: default
          via: 10.2.0.1
