import { everyStage, type Host, leasesOf, routesSince, type StagedHost } from "#model/index.js";
import {
  buildLongestPrefixMatch,
  ipv4,
  type LongestPrefixMatch,
  type Mac,
  type Prefix,
  parseIpPrefix,
  prefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { LABELLED } from "../routing/ipv6-source.js";
import type { Homes } from "./homes.js";
import { type Name, networkName, networkOfName, prefixOfName } from "./names.js";
import { sourceNetworksOf } from "./source-networks.js";

/** The networks that no exchange of hosts affects. Addresses are distinguished by the narrowest one that contains them. */
export type FixedNetworks = LongestPrefixMatch<Name>;

/** Every network without a home that any host names in any stage, plus the special-use networks. */
export function findFixedNetworks(
  hosts: readonly StagedHost[],
  homes: Homes,
  others: readonly Name[],
): FixedNetworks {
  const special = hosts[0]?.stages[0]?.isIpv6View ? SPECIAL_IPV6 : SPECIAL;
  const names = new Set<Name>([...special.map(networkName), ...others]);
  for (const host of hosts) {
    let last: Host | null = null;
    for (const stage of everyStage(host)) {
      collect(stage, last, names);
      last = stage;
    }
  }
  const fixed: { readonly prefix: Prefix; readonly value: Name }[] = [];
  for (const name of names) {
    const network = networkOfName(name);
    if (network !== null && homes.homeOf(name) === null) fixed.push({ prefix: network, value: name });
  }
  return buildLongestPrefixMatch(fixed);
}

/** The narrowest fixed network that contains the name's address or network; 0 if none does. */
export function narrowestAround(fixed: FixedNetworks, name: Exclude<Name, Mac>): Name {
  const { address, length } = prefixOfName(name);
  let narrowest: Name = 0;
  fixed.search(address, ([found], foundLength) => {
    if (found === undefined || foundLength > length) return false;
    narrowest = found;
    return true;
  });
  return narrowest;
}

/** 0.0.0.0/8, loopback and multicast: RFC 6890 and RFC 5771. */
const SPECIAL: readonly Prefix[] = [
  { address: UNSPECIFIED, length: 8 },
  { address: ipv4(0x7f000000), length: 8 },
  { address: ipv4(0xe0000000), length: 4 },
];

/** Link-local, multicast, and what source selection tells apart. */
const SPECIAL_IPV6 = LABELLED.concat(["fe80::/10", "ff00::/8"].flatMap((text) => parseIpPrefix(text) ?? []));

/** Anything shared with the previous stage is already collected. */
function collect(host: Host, last: Host | null, names: Set<Name>): void {
  const { addresses, rules, wireguard, unmodelled } = host;
  const add = (network: Prefix | null): void => {
    if (network !== null) names.add(networkName(network));
  };
  if (addresses !== last?.addresses) {
    for (const { ip, length, peer } of addresses) {
      add(prefix(ip, length));
      if (peer !== null) add(prefix(peer, length));
    }
  }
  sourceNetworksOf(host).forEach(add);
  for (const { destination, from = null } of routesSince(last, host)) {
    add(destination);
    add(from);
  }
  if (unmodelled !== last?.unmodelled) leasedNetworks(host).forEach(add);
  if (wireguard !== last?.wireguard)
    wireguard?.flatMap(({ peers }) => peers.flatMap(({ allowed }) => allowed)).forEach(add);
  if (rules !== last?.rules) for (const rule of rules) [rule.from, rule.to].forEach(add);
}

function leasedNetworks(host: Host): readonly Prefix[] {
  return leasesOf(host).flatMap(({ routes }) => routes.map(({ destination }) => destination));
}
