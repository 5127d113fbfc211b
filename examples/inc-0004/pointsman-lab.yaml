# yaml-language-server: $schema=../../schemas/pointsman.schema.json
version: 1
name: inc-0004-lab
# The fleet for `pointsman lab`: pointsman.yaml plus the operator's host and a tap for each guest.
operator: operator
hosts:
  nl-k8s-01:
    role: node
    os: nixos
    ssh: root@nl-k8s-01.lan
    configuration:
      - nixos: machines/nl-k8s-01/networking.nix
      - nixos: machines/nl-k8s-01/k3s.nix
  nl-k8s-02:
    role: node
    os: nixos
    ssh: root@nl-k8s-02.lan
    configuration:
      - nixos: machines/nl-k8s-02/networking.nix
      - nixos: machines/nl-k8s-02/k3s.nix
  nl-k8s-03:
    role: node
    os: nixos
    ssh: root@nl-k8s-03.lan
    configuration:
      - nixos: machines/nl-k8s-03/networking.nix
      - nixos: machines/nl-k8s-03/k3s.nix
  nl-k8s-04:
    role: node
    os: nixos
    ssh: root@nl-k8s-04.lan
    configuration:
      - nixos: machines/nl-k8s-04/networking.nix
      - nixos: machines/nl-k8s-04/k3s.nix
    # In the incident, the router's ARP cache had this MAC address for all nodes.
    macs: { enp1s0: "54:e1:ad:a5:1d:0f" }
  nl-pve-01:
    role: hypervisor
    os: proxmox
    ssh: root@nl-pve-01.lan
    configuration:
      - ifupdown: machines/nl-pve-01/interfaces-lab
        at: /etc/network/interfaces
  nl-pve-02:
    role: hypervisor
    os: proxmox
    ssh: root@nl-pve-02.lan
    configuration:
      - ifupdown: machines/nl-pve-02/interfaces-lab
        at: /etc/network/interfaces
  r5c:
    role: router
    os: openwrt
    ssh: root@r5c.lan
    configuration:
      - uci: machines/r5c/network
      - uci: machines/r5c/dhcp
  operator:
    role: other
    os: debian
    configuration:
      - ifupdown: machines/operator/interfaces
    macs: { eth0: "02:00:00:00:00:50" }
segments:
  main:
    ports:
      - { host: r5c, link: eth0 }
      - { host: nl-k8s-01, link: enp1s0 }
      - { host: nl-k8s-04, link: enp1s0 }
      - { host: nl-pve-01, link: enp1s0 }
      - { host: nl-pve-02, link: enp1s0 }
      - { host: operator, link: eth0 }
  guest-02:
    ports:
      - { host: nl-pve-01, link: tap101i0 }
      - { host: nl-k8s-02, link: ens18 }
  guest-03:
    ports:
      - { host: nl-pve-02, link: tap102i0 }
      - { host: nl-k8s-03, link: ens18 }
clusters:
  home:
    distribution: k3s
    servers:
      - { host: nl-k8s-01, podCidr: 10.42.0.0/24 }
      - { host: nl-k8s-02, podCidr: 10.42.1.0/24 }
      - { host: nl-k8s-03, podCidr: 10.42.2.0/24 }
      - { host: nl-k8s-04, podCidr: 10.42.3.0/24 }
    agents: []
    backend: vxlan
    podCidr: 10.42.0.0/16
    serviceCidr: 10.43.0.0/16
zones:
  infra: { prefix: 10.10.0.0/16, roles: [node] }
  management: { prefix: 10.11.0.0/16, roles: [hypervisor] }
