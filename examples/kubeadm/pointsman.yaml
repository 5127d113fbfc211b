# yaml-language-server: $schema=../../schemas/pointsman.schema.json
# The network of the tutorial, with a kubeadm cluster. A lab runs real Kubernetes on it.
version: 1
name: demo
operator: operator
hosts:
  cp1: { role: node, os: debian, configuration: [{ netplan: cp1 }] }
  w1: { role: node, os: debian, configuration: [{ netplan: w1 }] }
  router:
    role: router
    os: debian
    configuration: [{ ifupdown: router/interfaces }]
    sysctls: { net.ipv4.ip_forward: 1 }
  operator: { os: debian, configuration: [{ ifupdown: operator/interfaces }] }
segments:
  lan:
    ports:
      - { host: router, link: lan }
      - { host: cp1, link: eth0 }
      - { host: w1, link: eth0 }
  office:
    ports:
      - { host: router, link: office }
      - { host: operator, link: eth0 }
clusters:
  demo:
    distribution: kubeadm
    servers: [cp1]
    agents: [w1]
    podCidr: 10.244.0.0/16
