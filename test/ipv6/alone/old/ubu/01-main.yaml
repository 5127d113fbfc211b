network:
  version: 2
  ethernets:
    eth0:
      addresses: ["fd00:9::3/64"]
      routes: [{ to: default, via: "fd00:9::1" }]
