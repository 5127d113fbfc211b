import {
  configuredAddresses,
  type Host,
  holdsIp,
  type Link,
  type Snapshot,
  topLinkOf,
} from "#model/index.js";
import { familyOf, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";

/**
 * Describes a removed address that a tunnel needs to carry the other family; null if there is none. Each family has its own proof, so
 * neither would see the loss. While the ends stay, the flows between them stand for the tunnel.
 */
export function findLostTunnelEnd({ hosts }: Snapshot, changes: readonly HostChange[]): string | null {
  const all = [...hosts.values()];
  if (all.every(({ ipv6 }) => ipv6 === undefined)) return null;
  const removed = changes.flatMap(({ stages }) => listRemoved(stages));
  for (const host of removed.length === 0 ? [] : all)
    for (const link of host.links) {
      const lost = findEnd(host, link, removed);
      if (lost === undefined) continue;
      return `The change removes \`${formatIp(lost.ip)}\` from \`${lost.owner.id}\`, and the tunnel \`${link.name}\` of \`${host.id}\` may need it. Tunnels that carry one address family over the other are not modelled.`;
    }
  return null;
}

interface Removed {
  readonly owner: Host;
  readonly ip: Ip;
}

function listRemoved(stages: readonly Host[]): readonly Removed[] {
  const [owner, last] = [stages[0], stages.at(-1)];
  if (owner === undefined || last === undefined) return [];
  return configuredAddresses(owner).flatMap(({ ip }) => (holdsIp(last, ip) ? [] : { owner, ip }));
}

/** The kinds of tunnel whose ends are not read, by the family that they can run over. */
const UNREAD_OVER = {
  IPv4: /^(?:vxlan|geneve|tunnel|v4tunnel|sit|6in4|gre|gretap|vti)$/,
  IPv6: /^(?:vxlan|geneve|tunnel6?|ip6\w+|ipip6|gre6|vti6)$/,
};

function findEnd(host: Host, { name, type }: Link, removed: readonly Removed[]): Removed | undefined {
  const peers = host.wireguard?.find((own) => own.name === name)?.peers ?? [];
  if (type.kind !== "vxlan" && type.kind !== "other") return undefined;
  const top = topLinkOf(host, name);
  const inner = configuredAddresses(host).filter(({ link, scope }) => link === top && scope === "global");
  if (inner.length === 0) return undefined;
  const ends = new Set([
    type.kind === "vxlan" ? type.local : null,
    ...host.fdb.map(({ link, remote }) => (link === name ? remote : null)),
    ...peers.map(({ endpoint }) => (endpoint === "ipv6" ? null : endpoint?.address)),
  ]);
  // The address of an IPv6 endpoint is not read, so it may be any of that peer's.
  const keys = new Set(peers.flatMap(({ endpoint, key }) => (endpoint === "ipv6" ? key : [])));
  return removed.find(({ owner, ip }) => {
    const isOther = (address: { readonly ip: Ip }): boolean => familyOf(address.ip) !== familyOf(ip);
    const mayBeEnd =
      owner.id === host.id && type.kind === "other" && UNREAD_OVER[familyOf(ip).name].test(type.name);
    if (mayBeEnd || ends.has(ip)) return inner.every(isOther);
    return isIPv6(ip) && owner.wireguard?.some(({ key }) => keys.has(key)) && inner.some(isOther);
  });
}
