import {
  groupBy,
  type Host,
  type HostId,
  hasRole,
  type Link,
  linkOf,
  memoized,
  type Port,
  portsOfLink,
  type Snapshot,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";

/** Addresses that exist only on private links, or that are one end of a point-to-point connection. */
export const privateAddresses = memoized(findPrivate);

function findPrivate(snapshot: Snapshot): ReadonlySet<Ip> {
  const open = new Set<Ip>();
  const hidden = new Set<Ip>();
  for (const host of snapshot.hosts.values()) {
    const own = new Set(
      host.links.filter((link) => isPrivateLink(snapshot, host, link)).map(({ name }) => name),
    );
    for (const { link, ip, peer } of host.addresses) {
      const isHidden = own.has(link) || (peer !== null && peer !== ip);
      (isHidden ? hidden : open).add(ip);
    }
  }
  return new Set([...hidden].filter((ip) => !open.has(ip)));
}

/**
 * Links whose addresses are not meant to be reached through a default route: tunnels (Tailscale, WireGuard, PPP), which have no MAC
 * address and lead only to their peers, and bridges with no port connected to a cable or another host (Docker, libvirt). Links of a
 * cluster's own networks have separate rules.
 */
export function isPrivateLink(snapshot: Snapshot, host: Host, link: Link): boolean {
  if (isClusterLink(link)) return false;
  switch (link.type.kind) {
    case "loopback":
    case "dummy":
    case "vxlan":
      return false;
    case "bridge":
      return !isPluggedIn(snapshot, host, link);
    case "other":
      return link.mac === null;
    default:
      return hasRole(link.name, "vpn", "mesh-vpn") && !isPluggedIn(snapshot, host, link);
  }
}

/** Whether the link, or a port below it, is plugged into a segment. */
function isPluggedIn(snapshot: Snapshot, host: Host, link: Link): boolean {
  const plugged = indexPorts(snapshot.segments).get(host.id) ?? [];
  const open = [link];
  const seen = new Set<Link>();
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { name, type } = next;
    if (plugged.some((port) => port.link === name)) return true;
    seen.add(next);
    const lower = type.kind === "vlan" ? linkOf(host, type.lower) : null;
    const below = [...portsOfLink(host, name), ...(lower === null ? [] : [lower])];
    open.push(...below.filter((one) => !seen.has(one)));
  }
  return false;
}

/** The links that are plugged into segments, by host. */
const indexPorts = memoized((segments: Snapshot["segments"]): ReadonlyMap<HostId, readonly Port[]> => {
  const all = segments.flatMap(({ ports }) => ports);
  return groupBy(all, ({ host }) => host);
});
