network:
  version: 2
  ethernets:
    ens3:
      addresses: [10.10.0.11/24]
      routes:
        - to: default
          via: 10.10.0.1
