/** Files with IPv6 for each tool, by their paths. The host has the ports `e0` to `e3`. */
export const IPV6_FILES = {
  networkd: {
    "etc/systemd/network/0.network": unit(
      "e0",
      `Address=fd00::2/64|Address=fd00::3/64|Address=10.0.0.2/24|Gateway=fd00::1|IPv6AcceptRA=no
[Address]|Address=fd01::2/64|PreferredLifetime=0|[Address]|Address=fd02::2/64|RouteMetric=50
[Address]|Address=fd03::2/64|AddPrefixRoute=no|[Route]|Destination=fd10::5/48|Gateway=fd09::9|GatewayOnLink=yes|Metric=7
[Route]|Destination=fd11::/48|Gateway=fe80::1|PreferredSource=fd00::3|Table=9|[Route]|Destination=fd12::/48|Type=blackhole
[Route]|Destination=fd13::/48|MultiPathRoute=fd00::8|MultiPathRoute=fd00::9|[Route]|Destination=fd14::/48|Gateway=fd99::1
[RoutingPolicyRule]|From=fd00::/64|Table=9|[RoutingPolicyRule]|FirewallMark=5|Family=both|Table=9|Priority=40`,
    ),
    "etc/systemd/network/1.network": unit(
      "e1",
      "Gateway=fd20::1|IPForward=ipv6|IPv6ProxyNDPAddress=fd00::77",
    ),
    "etc/systemd/network/2.network": unit("e2", "Address=fd30::2/128|LinkLocalAddressing=no"),
  },
  netplan: netplan("networkd", ', "fd01::2/64": { lifetime: 0 }'),
  managed: netplan("NetworkManager", ""),
  networkmanager: {
    ...profile(
      "e0",
      `method=manual|route-metric=70|address1=fd00::2/64,fd00::1|address2=fd00::3/64|address3=fd01::2/128
route1=fd10::/48,fd09::9,7|route2=fd11::/48,fe80::1|route2_options=table=9|route3=fd12::/48,::,0
route4=fd13::/48|route4_options=type=blackhole|routing-rule1=priority 40 from fd00::/64 table 9`,
    ),
    ...profile("e1", "method=manual|address1=fd20::2/64|gateway=fe80::1|route-table=8"),
    ...profile("e2", "method=disabled"),
  },
  interfaces: {
    "etc/network/interfaces": lines(`auto e0 br0 e2 e3|iface e0 inet static|address 10.0.0.2/24
iface e0 inet6 static|address fd00::2/64|gateway fd00::1|dad-attempts 0
up ip -6 route add fd10::5/48 via fd00::9 metric 7|up ip route add fd11::/48 via fe80::1 dev e0 table 9
up ip -6 rule add from fd00::/64 lookup 9|up ip -6 addr add fd02::2/64 dev e0 preferred_lft 0
up route -A inet6 add fd12::/48 gw fd00::9|up ifconfig e0 inet6 add fd03::2/64
up echo 1 > /proc/sys/net/ipv6/conf/e0/proxy_ndp
iface br0 inet6 static|bridge_ports e1|bridge_fd 0|address fd20::2|netmask 64|gateway fd29::1|dad-attempts 0
iface e2 inet6 auto|iface e3 inet6 static|address fd30::2|preferred-lifetime 0|accept_ra 2|dad-attempts 0
up ip -6 route add fd31::/48 via fd99::1 dev e3|up ip addr add 10.3.0.2/24 dev e3`),
  },
} as const;

function lines(text: string): string {
  return `${text.replaceAll("|", "\n")}\n`;
}

function unit(link: string, text: string): string {
  return lines(`[Match]|Name=${link}|[Network]|${text}`);
}

function profile(link: string, text: string): Readonly<Record<string, string>> {
  const head = `[connection]|id=${link}|type=ethernet|interface-name=${link}|[ipv4]|method=disabled`;
  return { [`etc/NetworkManager/system-connections/${link}.nmconnection`]: lines(`${head}|[ipv6]|${text}`) };
}

function netplan(renderer: string, more: string): Readonly<Record<string, string>> {
  return {
    "etc/netplan/0.yaml": `network:
  version: 2
  renderer: ${renderer}
  ethernets:
    e0:
      addresses: ["fd00::2/64", 10.0.0.2/24${more}, "fd00::3/64"]
      gateway6: "fd00::1"
      routes:
        - { to: "fd10::/48", via: "fd09::9", on-link: true, metric: 7 }
        - { to: default, via: "fe80::1", table: 9 }
        - { to: "fd12::/48", scope: link }
${more && '      routing-policy: [{ from: "fd00::/64", table: 9 }]'}
`,
  };
}
