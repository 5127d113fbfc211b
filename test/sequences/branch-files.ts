/** The smallest lease of dnsmasq is two minutes. Its advertisements last three of their intervals. */
export const BRANCH_DNSMASQ = `interface=eth1
no-resolv
no-hosts
local=/#/
domain=home
host-record=nas.home,10.9.0.91
host-record=printer.home,10.6.0.60
dhcp-authoritative
dhcp-range=10.6.0.100,10.6.0.120,255.255.255.0,2m
dhcp-option=option:router,10.6.0.1
dhcp-option=option:dns-server,10.6.0.1
dhcp-host=02:00:00:06:00:50,10.6.0.50
enable-ra
ra-param=eth1,40,120
dhcp-range=::,constructor:eth1,ra-only,2m
`;

export const BRANCH_FIREWALL = `flush ruleset
table inet site {
  chain input {
    type filter hook input priority 0; policy accept;
    tcp dport 9001 drop
  }
  chain output {
    type filter hook output priority 0; policy accept;
  }
}
`;

/** What the branch adds to the lab: the router `gw` in the LAN, and `pc`, which has all its settings from `gw`. */
export const BRANCH = {
  hosts: `  gw:
    role: router
    os: debian
    sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }
    configuration: [{ ifupdown: gw/interfaces }, { dnsmasq: gw/dnsmasq.conf }]
  pc: { os: debian, configuration: [{ networkd: pc/network }], macs: { eth0: "02:00:00:06:00:50" } }
`,
  segment: "  branch: { ports: [{ host: gw, link: eth1 }, { host: pc, link: eth0 }] }\n",
  routeOfHv: "  up ip -6 route replace fd00:60::/48 via fd00:7::30\n",
  routeOfWrt:
    "\nconfig route\n\toption interface 'lan'\n\toption target '10.6.0.0/24'\n\toption gateway '10.7.0.30'\n",
  files: {
    "gw/dnsmasq.conf": BRANCH_DNSMASQ,
    "gw/interfaces": `auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
  address 10.7.0.30/24
  gateway 10.7.0.1

iface eth0 inet6 static
  address fd00:7::30/64
  gateway fd00:7::1

auto eth1
iface eth1 inet static
  address 10.6.0.1/24
  address 10.6.0.2/24

iface eth1 inet6 static
  address fd00:60::1/64
  up ip -6 route replace unreachable fd00:60::/48
`,
    "pc/network/10-lan.network": `[Match]
Name=eth0

[Network]
DHCP=ipv4
IPv6AcceptRA=yes

[IPv6AcceptRA]
UseDNS=no
`,
  },
} as const;
