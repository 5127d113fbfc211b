# Hosts whose network is kept in memory by a daemon, or by none, for test/host-program/daemons.lab.test.ts.
version: 1
name: daemons
hosts:
  net:
    os: debian
    configuration:
      - networkd: net/network
  ubu:
    os: ubuntu
    configuration:
      - netplan: ubu/netplan
  deb:
    os: debian
    configuration:
      - ifupdown: deb/interfaces
  old:
    os: debian
    configuration:
      - ifupdown: old/interfaces
    versions: { ifupdown: 0.8.41 }
  nm:
    os: debian
    configuration:
      - networkmanager: nm
  wrt:
    os: openwrt
    configuration:
      - uci: wrt/network
segments:
  main:
    ports:
      - { host: net, link: eth0 }
      - { host: ubu, link: eth0 }
      - { host: deb, link: eth0 }
      - { host: old, link: eth0 }
      - { host: nm, link: eth0 }
      - { host: wrt, link: eth0 }
