import { parseIPv6 } from "#model/ip/index.js";

const LENGTHS: Readonly<Record<string, string>> = { "/16": "/48", "/24": "/64", "/32": "/128" };

const WORDS: readonly (readonly [RegExp, string])[] = [
  [/\b0\.0\.0\.255 == 0\.0\.0\./g, "::ff == ::"],
  [/\bvx\b/g, "vy"],
  [/vxlan id 1/, "vxlan id 2"],
  [/^addr add .*/, "$& nodad"],
  [/\b(?<!-)(ips|nets|services|netports|ports|triples|ifaces|both|seen|verdicts)\b/g, "$1_6"],
  [/^create \S+ hash:\S+/, "$& family inet6"],
  [/netmask 24/, "netmask 64"],
  [/ipv4_addr/g, "ipv6_addr"],
  [/ip frag-off & 0x1fff != 0/g, "exthdr frag exists"],
  [/ip frag-off & 0x1fff == 0/g, "exthdr frag missing"],
  [/ip ttl/g, "ip6 hoplimit"],
  [/(?<!protocol )ip protocol/g, "ip6 nexthdr"],
  [/type 8 ip length 84/, "type 128 meta length 104"],
  [/ ip(?= )/g, " ip6"],
  [/, redirect \}/, ", nd-redirect }"],
  [/--icmp-type any/, ""],
  [/--icmp-type 8/, "--icmp-type 128"],
  [/--icmp-type 0/, "--icmp-type 129"],
  [/--length 84/, "--length 104"],
  [/icmp-host-prohibited/, "icmp6-adm-prohibited"],
  [/\bicmp\b/g, "icmpv6"],
  [/(?<= )(?:! )?-f(?= )/, "-m frag"],
  [/TTL --ttl-dec 1/, "HL --hl-set 255"],
  [/BROADCAST,/g, ""],
  [/BLACKHOLE/g, "UNREACHABLE"],
];

/** A line of a row, or an address, as its counterpart in IPv6: 10.A.B.C/24 becomes fd00:0:A:B::C/64. */
export function toIpv6(line: string): string {
  return WORDS.reduce((text, [pattern, words]) => text.replace(pattern, words), line).replace(
    /\b10\.(\d+)\.(\d+)\.(\d+)(\/\d+|:(?=\d))?/g,
    (_, ...[a, b, c, end = ""]: readonly string[]) => {
      const address = parseIPv6(`fd00:0:${a}:${b}::${c}`);
      return end === ":" ? `[${address}]:` : `${address}${LENGTHS[end] ?? ""}`;
    },
  );
}
