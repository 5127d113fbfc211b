# Hosts without IPv4, one for each network daemon, for test/ipv6/alone.campaign.test.ts.
version: 1
name: ipv6-alone
operator: desk
hosts:
  deb:
    os: debian
    role: router
    sysctls: { net.ipv6.conf.all.forwarding: 1 }
    configuration: [{ ifupdown: deb/interfaces }]
  net: { os: debian, configuration: [{ networkd: net }] }
  ubu: { os: ubuntu, configuration: [{ netplan: ubu }] }
  nm: { os: debian, configuration: [{ networkmanager: nm }] }
  desk: { os: debian, configuration: [{ networkd: desk }] }
segments:
  main:
    ports:
      - { host: deb, link: eth0 }
      - { host: net, link: eth0 }
      - { host: ubu, link: eth0 }
      - { host: nm, link: eth0 }
  office:
    ports:
      - { host: deb, link: eth1 }
      - { host: desk, link: eth0 }
