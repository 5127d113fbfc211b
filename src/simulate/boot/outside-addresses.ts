import {
  type Address,
  type Host,
  isDefaultRoute,
  isDescribedByFacts,
  isUnstatedWay,
  type LinkName,
  linkOf,
  linksBelow,
  networkOf,
  readSysctl,
  type Segment,
} from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";

/**
 * The fleet's outward-facing addresses: a device's addresses on a link that leads to no segment and, if a forwarding device has a
 * default route, other hosts' addresses on such a link with a default route. The outside world may or may not route to them.
 */
export function findFarAddresses(hosts: readonly Host[], segments: readonly Segment[]): ReadonlySet<Ip> {
  const plugged = new Set(segments.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)));
  const hasOtherWay = hosts.some((host) => isDescribedByFacts(host) && leadsOut(host));
  const isShared = ({ id }: Host, address: Address): boolean =>
    hosts.some(
      (other) => other.id !== id && other.addresses.some(({ ip }) => contains(networkOf(address), ip)),
    );
  const outside = new Set<Ip>();
  const inside = new Set<Ip>();
  for (const host of hosts) {
    const uplinks = uplinksOf(host);
    const isFar = (address: Address): boolean => {
      const isUplink = uplinks.has(address.link);
      if (address.link === "lo" || !(isDescribedByFacts(host) || (hasOtherWay && isUplink))) return false;
      const way = findWayIn(host, address.link, (link) => plugged.has(`${host.id} ${link}`));
      // A router with one port has its provider in a VLAN of the same trunk as the fleet.
      return way === null || (way === "tagged" && isUplink && !isShared(host, address));
    };
    for (const address of host.addresses) (isFar(address) ? outside : inside).add(address.ip);
  }
  return new Set([...outside].filter((ip) => !inside.has(ip)));
}

/** How a link's frames reach a segment, through any stack of bridges, bonds and VLANs; null if they do not. */
function findWayIn(
  host: Host,
  name: LinkName,
  isPlugged: (link: LinkName) => boolean,
): "direct" | "tagged" | null {
  const link = linkOf(host, name);
  if (link === null) return null;
  if (isPlugged(name) || link.type.kind === "vxlan") return "direct";
  if (link.master !== null && isPlugged(link.master)) return "direct";
  if (!linksBelow(host.links, link).some((lower) => isPlugged(lower.name))) return null;
  return link.type.kind === "vlan" ? "tagged" : "direct";
}

function leadsOut(device: Host): boolean {
  return readSysctl(device.sysctls, "ip_forward") === 1 && uplinksOf(device).size > 0;
}

/** The links of explicitly stated default routes. */
function uplinksOf({ links, routes }: Host): ReadonlySet<LinkName> {
  const unstated = new Set(links.filter(isUnstatedWay).map(({ name }) => name));
  const ways = routes.filter(isDefaultRoute).flatMap(({ link }) => link ?? []);
  return new Set(ways.filter((link) => !unstated.has(link)));
}
