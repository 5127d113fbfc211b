shared:
  bridge: &bridge { type: bridge }
  port: &port { master: br0, addresses: [] }
before:
  r: { links: { lan: { on: lan, addresses: [10.0.0.1/24] } }, sysctls: { ip_forward: 1 } }
  n1: { links: { e0: { on: lan, addresses: [10.0.0.11/24] } }, routes: [default via 10.0.0.1] }
  n2: { links: { e0: { on: lan, addresses: [10.0.0.12/24] } }, routes: [default via 10.0.0.1] }
  n3: { links: { e0: { on: lan, addresses: [10.0.0.13/24] } }, routes: [default via 10.0.0.1] }
  n4: { links: { e0: { on: lan, addresses: [10.0.0.14/24] } }, routes: [default via 10.0.0.1] }
  n5: { links: { e0: { on: lan, addresses: [10.0.0.15/24] } }, routes: [default via 10.0.0.1] }
after:
  n1: { links: { e0: *port, br0: { <<: *bridge, addresses: [10.0.0.11/24], mac: "02:00:00:00:01:01" } } }
  n2: { links: { e0: *port, br0: { <<: *bridge, addresses: [10.0.0.12/24], mac: "02:00:00:00:02:01" } } }
  n3: { links: { e0: *port, br0: { <<: *bridge, addresses: [10.0.0.13/24], mac: "02:00:00:00:03:01" } } }
  n4: { links: { e0: *port, br0: { <<: *bridge, addresses: [10.0.0.14/24], mac: "02:00:00:00:04:01" } } }
  n5: { links: { e0: *port, br0: { <<: *bridge, addresses: [10.0.0.15/24], mac: "02:00:00:00:05:01" } } }
clusters: { k: { servers: [n1, n2, n3, n4, n5], backend: none } }
helpers: []
strategies: [rolling-stop]
expect: { result: proved, strategy: rolling-stop, phases: 5 }
