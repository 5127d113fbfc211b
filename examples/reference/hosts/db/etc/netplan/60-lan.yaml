network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.0.0.21/24, 10.0.0.22/24]
      routes: [{ to: default, via: 10.0.0.1 }]
