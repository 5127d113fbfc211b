# yaml-language-server: $schema=../../../schemas/pointsman.schema.json
# One server, whose faster NIC is cabled but unused.
version: 1
name: one-server
hosts:
  nas: { role: other, configuration: [{ netplan: netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan:
    ports:
      - { host: gw, link: lan }
      - { host: nas, link: eno1 }
      - { host: nas, link: enp5s0 }
