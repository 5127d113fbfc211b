# Two hosts on one switch. Each entry of docs/troubleshooting.md breaks them in its own way.
version: 1
name: pair
hosts:
  a: { ssh: root@switched-off, configuration: [{ ifupdown: a.interfaces }] }
  b: { ssh: root@switched-off, configuration: [{ networkd: b.network }] }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] }
