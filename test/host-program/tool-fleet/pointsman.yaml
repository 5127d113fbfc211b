# One host for each network tool, for test/host-program/activation.campaign.test.ts.
version: 1
name: tools
hosts:
  net: { os: debian, configuration: [{ networkd: net/network }] }
  ubu: { os: ubuntu, configuration: [{ netplan: ubu/netplan }] }
  deb: { os: debian, configuration: [{ ifupdown: deb/interfaces }] }
  old: { os: debian, configuration: [{ ifupdown: old/interfaces }], versions: { ifupdown: 0.8.41 } }
  nm: { os: debian, configuration: [{ networkmanager: nm }] }
  nix: { os: nixos, configuration: [{ nixos: nix/networking.nix }] }
  wrt: { os: openwrt, configuration: [{ uci: wrt/network }] }
segments:
  main:
    ports:
      - { host: net, link: eth0 }
      - { host: ubu, link: eth0 }
      - { host: deb, link: eth0 }
      - { host: old, link: eth0 }
      - { host: nm, link: eth0 }
      - { host: nix, link: eth0 }
      - { host: wrt, link: eth0 }
