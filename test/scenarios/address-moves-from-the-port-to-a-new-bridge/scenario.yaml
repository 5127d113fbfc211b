before:
  h: { links: { e0: { on: lan, addresses: [10.0.0.2/24] } }, routes: [default via 10.0.0.1] }
  r: { links: { lan: { on: lan, addresses: [10.0.0.1/24] } }, sysctls: { ip_forward: 1 } }
  a: { links: { e0: { on: lan, addresses: [10.0.0.3/24] } }, routes: [default via 10.0.0.1] }
after:
  h:
    links:
      e0: { master: br0, addresses: [] }
      br0: { type: bridge, mac: "02:00:00:00:00:01", addresses: [10.0.0.2/24] }
invariants:
  - { from: a, to: 10.0.0.2, expect: delivered, why: no gap is allowed }
helpers: []
strategies: [live]
expect: { result: impossible, witness: { hosts: [h] } }
