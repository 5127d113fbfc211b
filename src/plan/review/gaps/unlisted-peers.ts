import {
  DEFAULT_MTU,
  type Host,
  type HostId,
  isClusterLink,
  type Link,
  leasesOf,
  linkOf,
  linksBelow,
  type Snapshot,
} from "#model/index.js";
import { contains, type IPv4, prefix } from "#model/ip/index.js";
import { TAG_BYTES } from "#simulate/dataplane/index.js";
import type { PhaseMove } from "./moves.js";

/**
 * Whether a move shrinks a NIC below what hosts outside the fleet may send it. If the fleet has no other host on its networks, its peers are
 * taken to have its old MTU. A gateway that is not in the fleet is taken to have 1500.
 */
export function buildUnlistedTest({ hosts }: Snapshot): (move: PhaseMove) => boolean {
  const owners = new Map<IPv4, HostId>();
  for (const { id, addresses } of hosts.values()) for (const { ip } of addresses) owners.set(ip, id);
  return ({ first, last }) =>
    first.links.some((nic) => {
      const mtu = (linkOf(last, nic.name)?.mtu ?? nic.mtu) + TAG_BYTES;
      if (nic.type.kind !== "ethernet" || isClusterLink(nic) || !nic.isUp || mtu >= nic.mtu) return false;
      return mtu < unlistedMtu(first, nic, owners);
    });
}

/** The MTU of the largest peer behind a NIC that the fleet does not list; 0 where there is no sign of one. */
function unlistedMtu(host: Host, nic: Link, owners: ReadonlyMap<IPv4, HostId>): number {
  const above = host.links.filter((link) => link === nic || linksBelow(host.links, link).includes(nic));
  const isAbove = ({ link }: { readonly link: string | null }): boolean =>
    above.some(({ name }) => name === link);
  const networks = host.addresses.filter(isAbove).map(({ ip, length }) => prefix(ip, length));
  const isUsed = networks.length > 0 || above.length > 1 || leasesOf(host).some(isAbove);
  if (!isUsed) return 0;
  if (!hasOtherOwner(owners, host.id, (ip) => networks.some((network) => contains(network, ip))))
    return nic.mtu;
  return host.routes.some((route) => isAbove(route) && route.gateway !== null && !owners.has(route.gateway))
    ? DEFAULT_MTU
    : 0;
}

function hasOtherOwner(
  owners: ReadonlyMap<IPv4, HostId>,
  host: HostId,
  isWanted: (ip: IPv4) => boolean,
): boolean {
  for (const [ip, owner] of owners) if (owner !== host && isWanted(ip)) return true;
  return false;
}
