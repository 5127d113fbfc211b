# yaml-language-server: $schema=../../schemas/pointsman.schema.json
version: 1
name: site
operator: desk
hosts:
  n1: { role: node, configuration: [{ netplan: hosts/n1/etc/netplan }, { k3s: hosts/n1/etc/rancher/k3s }] }
  n2: { role: node, configuration: [{ netplan: hosts/n2/etc/netplan }, { k3s: hosts/n2/etc/rancher/k3s }] }
  n3: { role: node, configuration: [{ netplan: hosts/n3/etc/netplan }, { k3s: hosts/n3/etc/rancher/k3s }] }
  db: { configuration: [{ netplan: hosts/db/etc/netplan }], macs: { eth0: "52:54:00:00:00:21" } }
  pve1: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: hosts/pve1/etc/network/interfaces }] }
  router:
    role: router
    configuration: [{ ifupdown: hosts/router/etc/network/interfaces }, { dnsmasq: hosts/router/etc/dnsmasq.conf }]
    sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }
  gw2:
    role: router
    device:
      links: { lan: [10.0.0.254/24], wan: [] }
      routes: { default: wan, 10.0.0.0/8: wan, 192.168.9.0/24: 10.0.0.1 }
  nas: { configuration: [{ netplan: hosts/nas/etc/netplan }] }
  desk: { configuration: [{ ifupdown: hosts/desk/etc/network/interfaces }] }
segments:
  lan:
    ports:
      - { host: n1, link: eth0 }
      - { host: n2, link: eth0 }
      - { host: n3, link: eth0 }
      - { host: db, link: eth0 }
      - { host: db, link: eth1 }
      - { host: pve1, link: eno1 }
      - { host: pve1, link: eno2 }
      - { host: router, link: lan }
      - { host: gw2, link: lan }
  storage:
    ports: [{ host: n1, link: eth1 }, { host: n2, link: eth1 }, { host: n3, link: eth1 }]
  office:
    ports: [{ host: router, link: office }, { host: nas, link: eth0 }, { host: desk, link: eth0 }]
clusters:
  home: { servers: [n1, n2, n3] }
