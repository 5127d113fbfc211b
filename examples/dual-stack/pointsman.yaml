version: 1
name: dual-stack
hosts:
  router:
    role: router
    os: ubuntu
    configuration: [{ netplan: router/etc/netplan }]
    sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }
  web1: { os: ubuntu, configuration: [{ netplan: web1/etc/netplan }] }
  web2: { os: ubuntu, configuration: [{ netplan: web2/etc/netplan }] }
  db: { os: ubuntu, configuration: [{ netplan: db/etc/netplan }] }
segments:
  front:
    ports: [{ host: router, link: eth0 }, { host: web1, link: eth0 }, { host: web2, link: eth0 }]
  back:
    ports: [{ host: router, link: eth1 }, { host: db, link: eth0 }]
