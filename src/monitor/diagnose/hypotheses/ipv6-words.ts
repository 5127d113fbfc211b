const EQUIVALENTS: readonly (readonly [RegExp, string])[] = [
  [/\bARP\b/g, "NDP"],
  [/\barping (?:-[bD] )?-c \d+ -I (\S+) ([^\s;]+)/g, "ndisc6 -m $2 $1"],
  [/\bip (?:-4 )?(route|rule|neigh|monitor)\b/g, "ip -6 $1"],
  [/\biptables(?=-save| -)/g, "ip6tables"],
  [/\bnet\.ipv4\.ip_forward\b/g, "net.ipv6.conf.all.forwarding"],
  [/\bip_forward\b/g, "forwarding"],
  [/\b192\.0\.2\.1\b/g, "2001:db8::1"],
];

/** A sentence or command about IPv4, with the tools and terms of IPv6. */
export function inIpv6Words(text: string): string {
  return EQUIVALENTS.reduce((own, [pattern, other]) => own.replace(pattern, other), text);
}
