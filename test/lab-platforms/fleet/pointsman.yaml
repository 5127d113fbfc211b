# One host of each platform on one segment, for test/lab-platforms.
version: 1
name: platforms
hosts:
  deb:
    role: node
    os: debian
    configuration:
      - ifupdown: deb/interfaces
    versions: { ifupdown: 0.8.41 }
  ubu:
    role: node
    os: ubuntu
    configuration:
      - netplan: ubu/netplan
  net:
    role: node
    os: debian
    configuration:
      - networkd: net/network
  pve:
    role: hypervisor
    os: proxmox
    configuration:
      - ifupdown: pve/interfaces
  wrt:
    role: router
    os: openwrt
    configuration:
      - uci: wrt/network
segments:
  main:
    ports:
      - { host: deb, link: eth0 }
      - { host: ubu, link: eth0 }
      - { host: net, link: eth0 }
      - { host: pve, link: eth0 }
      - { host: wrt, link: eth0 }
  upstream:
    ports:
      - { host: wrt, link: eth1 }
clusters:
  small:
    distribution: k3s
    servers: [deb]
    agents: [ubu, net]
    backend: host-gw
    podCidr: 10.42.0.0/16
    serviceCidr: 10.43.0.0/16
