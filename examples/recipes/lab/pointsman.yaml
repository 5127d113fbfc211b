# yaml-language-server: $schema=../../../schemas/pointsman.schema.json
# The network of docs/recipes.md: that of the tutorial, with a spare NIC in each node and a router that forwards IPv6.
version: 1
name: practice
operator: operator
hosts:
  node-1: { role: node, os: ubuntu, configuration: [{ netplan: node-1/netplan }, { k3s: node-1/config.yaml }] }
  node-2: { role: node, os: ubuntu, configuration: [{ netplan: node-2/netplan }, { k3s: node-2/config.yaml }] }
  node-3: { role: node, os: ubuntu, configuration: [{ netplan: node-3/netplan }, { k3s: node-3/config.yaml }] }
  router:
    role: router
    os: debian
    configuration: [{ ifupdown: router/interfaces }]
    sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }
  operator: { os: debian, configuration: [{ ifupdown: operator/interfaces }] }
segments:
  lan:
    ports:
      - { host: router, link: lan }
      - { host: node-1, link: eth0 }
      - { host: node-2, link: eth0 }
      - { host: node-3, link: eth0 }
  storage:
    ports:
      - { host: node-1, link: eth1 }
      - { host: node-2, link: eth1 }
      - { host: node-3, link: eth1 }
  office:
    ports:
      - { host: router, link: office }
      - { host: operator, link: eth0 }
clusters:
  k3s: # the name that `init` gives it
    servers: [node-1, node-2, node-3]
