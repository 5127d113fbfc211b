network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.1.0.12/24]
      routes:
        - to: default
          via: 10.1.0.1
