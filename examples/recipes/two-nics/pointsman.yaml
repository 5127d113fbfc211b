# yaml-language-server: $schema=../../../schemas/pointsman.schema.json
# One hypervisor, whose second NIC is cabled but unused.
version: 1
name: two-nics
hosts:
  pve1: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: interfaces }] }
  router: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan:
    ports:
      - { host: router, link: lan }
      - { host: pve1, link: eno1 }
      - { host: pve1, link: eno2 }
