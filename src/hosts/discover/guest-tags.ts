import { type FdbEntry, type LinkName, linkName, linkOf, portsOfLink } from "#model/index.js";
import type { Ip, Mac } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { cableNames, cablesBelow, tagOf } from "./cables.js";
import type { FoundDevice, FoundHost } from "./found.js";
import type { TaggedEnd } from "./join-ports.js";

/** The VLAN tags that guests and devices do not tell themselves. */
export interface GuestTags {
  /** Where and with which tag a guest's frames leave its hypervisor, by the guest's MAC address; an untagged guest is missing. */
  readonly ofMac: ReadonlyMap<Mac, TaggedEnd>;
  /** Keyed by the addresses of the neighbours of those guests and of VLAN interfaces. */
  readonly ofNeighbour: ReadonlyMap<Ip, number>;
}

/** Reads the tags from what the bridges and neighbour tables of the hosts have learnt. */
export function findGuestTags(hosts: readonly FoundHost[]): GuestTags {
  const ofMac = new Map(
    hosts.flatMap((host) => {
      const cables = cableNames(host);
      return host.state.fdb.flatMap((entry) => {
        const exit = exitOfEntry(host, entry, cables);
        return exit === null || exit.tag === 0 ? [] : [[entry.mac, exit] as const];
      });
    }),
  );
  const ofNeighbour = new Map(
    hosts.flatMap((host) => {
      const cables = cableNames(host);
      return inBothFamilies(host.state).neighbours.flatMap(({ ip, link, mac }) => {
        const own = linkOf(host.state, link)?.mac ?? null;
        const tag =
          own === null || mac === null ? undefined : tagOf(host.state, link, cables) || ofMac.get(own)?.tag;
        return tag === undefined ? [] : [[ip, tag] as const];
      });
    }),
  );
  return { ofMac, ofNeighbour };
}

/**
 * The name of the device link that has an address. The real names are unknown, so the device gets one link per MAC address, and
 * per VLAN that the first of these serves.
 */
export function deviceLinkOf({ addresses }: FoundDevice, ip: Ip, { ofNeighbour }: GuestTags): LinkName {
  const macs = [...new Set(addresses.map(({ mac }) => mac))];
  const side = macs.indexOf(addresses.find((one) => one.ip === ip)?.mac);
  if (side > 0) return linkName(`lan${side + 1}`);
  const tag = ofNeighbour.get(ip);
  const isInSeveral = addresses.some((other) => other.mac === undefined && ofNeighbour.get(other.ip) !== tag);
  return linkName(tag !== undefined && isInSeveral ? `vlan${tag}` : "lan");
}

/** null for an entry that is not a guest's, and for a guest that tags its frames itself or has no way out. */
function exitOfEntry(
  { id, state }: FoundHost,
  { link, master, vlan, isPermanent }: FdbEntry,
  cables: ReadonlySet<LinkName>,
): TaggedEnd | null {
  if (master === null || isPermanent || cablesBelow(state, link, cables).length > 0) return null;
  if (vlan !== null && vlan !== linkOf(state, link)?.bridgeVlans?.pvid) return null;
  const below = portsOfLink(state, master)
    .filter(({ bridgeVlans }) => vlan === null || bridgeVlans?.tagged.includes(vlan))
    .map(({ name }) => cablesBelow(state, name, cables))
    .find((names) => names.length > 0);
  if (below === undefined) return null;
  return {
    ports: below.map((name) => ({ host: id, link: name })),
    tag: vlan ?? tagOf(state, master, cables),
  };
}
