version: 1
changes:
  - hosts: nas
    renumber: { from: 10.0.0.0/24, to: 192.168.61.0/24 }
    gateway: 192.168.61.1
routers:
  192.168.61.1/24: { forwards: [default] }
