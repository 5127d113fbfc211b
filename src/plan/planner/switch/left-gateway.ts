import type { Host, LinkName, Snapshot } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";

/**
 * Describes a host that moves to a VLAN or segment without its gateway address, or returns null. If the router is there with another
 * subnet, Linux still answers ARP for that address and no flow fails. But all replies take the old way, which `rp_filter`, or a switch
 * that stops carrying it, ends at once.
 */
export function findLeftGateway(before: Snapshot, after: Snapshot): string | null {
  for (const host of after.hosts.values()) {
    const start = before.hosts.get(host.id) ?? host;
    const old = linksByGateway(start);
    for (const [gateway, link] of linksByGateway(host)) {
      const oldLink = old.get(gateway) ?? link;
      const router = oldLink === link ? undefined : findDistantOwner(after, host, link, gateway);
      if (router !== undefined && findDistantOwner(before, start, oldLink, gateway) === undefined)
        return `\`${host.id}\` moves to \`${link}\`, but its gateway \`${formatIp(gateway)}\` stays on the old network, so replies would still arrive on \`${oldLink}\`. Move that address of \`${router.id}\` too, or give \`${host.id}\` an address and a gateway in the subnet that \`${router.id}\` has there.`;
    }
  }
  return null;
}

function linksByGateway({ routes }: Host): ReadonlyMap<Ip, LinkName> {
  return new Map(
    routes.flatMap(({ gateway, link }) => (gateway === null || link === null ? [] : [[gateway, link]])),
  );
}

/** A neighbour on this link that has the address only on another wire. */
function findDistantOwner(state: Snapshot, host: Host, link: LinkName, ip: Ip): Host | undefined {
  const { neighboursOf, ownersOf } = topologyOf(state);
  const domain = neighboursOf(host, link);
  const isElsewhere = (owner: Host): boolean =>
    owner.addresses.every((address) => address.ip !== ip || neighboursOf(owner, address.link) !== domain);
  const owners = ownersOf(ip);
  return owners.every(isElsewhere) ? domain.find((member) => owners.includes(member.host))?.host : undefined;
}
