version: 1
changes:
  - hosts: all
    renumber: { from: "2001:db8:a::/48", to: "2001:db8:b::/48" }
