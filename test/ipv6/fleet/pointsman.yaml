# One host of three platforms on one segment, for test/ipv6.
version: 1
name: both-families
hosts:
  deb:
    role: node
    os: debian
    configuration:
      - ifupdown: deb/interfaces
  net:
    role: node
    os: debian
    configuration:
      - networkd: net/network
  ubu:
    role: node
    os: ubuntu
    sysctls: { net.ipv6.conf.all.forwarding: 1 }
    configuration:
      - netplan: ubu/netplan
segments:
  main:
    ports:
      - { host: deb, link: eth0 }
      - { host: net, link: eth0 }
      - { host: ubu, link: eth0 }
