version: 1
changes:
  - hosts: router
    files: [{ from: wg0.conf, to: /etc/wireguard/wg0.conf }]
    check: ping -c 3 10.99.0.2
