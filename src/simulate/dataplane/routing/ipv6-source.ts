import { type Address, linkSysctl, type Scope } from "#model/index.js";
import {
  commonLength,
  contains,
  IPV6,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  type Prefix,
  parseIpPrefix,
} from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";

/** The kernel's default address labels, narrowest first. Each has its own; net/ipv6/addrlabel.c. */
export const LABELLED: readonly Prefix[] = [
  "::1/128",
  "::/96",
  "::ffff:0:0/96",
  "2001::/32",
  "2001:10::/28",
  "2002::/16",
  "3ffe::/16",
  "fec0::/10",
  "fc00::/7",
].flatMap((text) => parseIpPrefix(text) ?? []);

/**
 * The source for a destination by RFC 6724, or :: if the host has no address. Of equal ones the first wins, which on one link is the
 * newest; net/ipv6/addrconf.c, ipv6_dev_get_saddr.
 */
export function selectIpv6Source(host: CompiledHost, out: CompiledLink | null, destination: Ip): Ip {
  const isConfined =
    out !== null &&
    (isLinkLocalIp(destination) || linkSysctl(host.host.sysctls, out.name, "use_oif_addrs_only") !== 0);
  const links = isConfined ? [out] : host.links.filter(({ vrf }) => vrf === (out?.vrf ?? null));
  let best: Address | null = null;
  for (const link of links)
    for (const address of link.addresses)
      if (best === null || isBetter(address, best, { host, out, destination })) best = address;
  return best?.ip ?? IPV6.unspecified;
}

interface Asked {
  readonly host: CompiledHost;
  readonly out: CompiledLink | null;
  readonly destination: Ip;
}

function isBetter(one: Address, other: Address, asked: Asked): boolean {
  for (const score of RULES) {
    const lead = Number(score(one, asked)) - Number(score(other, asked));
    if (lead !== 0) return lead > 0;
  }
  return false;
}

/** Rules 1 to 3 and 5 to 8. */
const RULES: readonly ((address: Address, asked: Asked) => number | boolean)[] = [
  ({ ip }, { destination }) => ip === destination,
  ({ scope }, { destination }) => (REACH[scope] >= reachOf(destination) ? -REACH[scope] : REACH[scope] - 128),
  ({ isDeprecated }) => isDeprecated !== true,
  ({ link }, { out }) => link === out?.name,
  ({ ip }, { destination }) => labelOf(ip) === labelOf(destination),
  ({ origin, link }, { host }) =>
    (origin === "temporary") === linkSysctl(host.host.sysctls, link, "use_tempaddr") >= 2,
  ({ ip, length }, { destination }) => Math.min(length, commonLength(ip, destination)),
];

/** RFC 4291, 2.7. The loopback address counts as link-local. */
const REACH: Readonly<Record<Scope, number>> = { nowhere: 0, host: 2, link: 2, site: 5, global: 14 };

function reachOf(ip: Ip): number {
  if (isLinkLocalIp(ip) || isLoopbackIp(ip)) return REACH.link;
  return /^fe[c-f].:/.test(String(ip)) ? REACH.site : REACH.global;
}

function labelOf(ip: Ip): number {
  return LABELLED.findIndex((network) => contains(network, ip));
}

/** The link's oldest link-local address, from which it solicits and redirects; :: if it has none. See ipv6_get_lladdr. */
export function linkLocalOn({ addresses }: CompiledLink): Ip {
  return addresses.findLast(({ scope }) => scope === "link")?.ip ?? IPV6.unspecified;
}
