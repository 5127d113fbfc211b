network:
  version: 2
  ethernets:
    eno1:
      addresses: [10.0.0.21/24]
      routes: [{ to: default, via: 10.0.0.1 }]
