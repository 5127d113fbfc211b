network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.0.0.13/24]
      routes:
        - { to: default, via: 10.0.0.1 }
        - { to: 10.9.0.0/16, via: 10.0.0.254 }
    eth1:
      addresses: [10.30.0.13/24]
