import type { Address, Host } from "./host.js";
import type { LinkName } from "./identifiers.js";
import type { Link } from "./link.js";
import { groupBy } from "./maps.js";
import { memoized } from "./memoized.js";

/** A list up to this length is scanned; a longer one gets an index for its lifetime. */
const SHORT = 32;

const byName = finderBy((link: Link) => link.name);
const byMaster = finderBy((link: Link) => link.master);
const byLower = finderBy(({ type }: Link) => (type.kind === "vlan" ? type.lower : null));
const byLink = finderBy((address: Address) => address.link);

/** The link of that name, or null. */
export function linkOf({ links }: Pick<Host, "links">, name: LinkName): Link | null {
  return (links.length > SHORT ? byName(links, name)[0] : links.find((link) => link.name === name)) ?? null;
}

/** The ports of a bridge, bond or VRF, in the host's order. */
export function portsOfLink({ links }: Pick<Host, "links">, master: LinkName): readonly Link[] {
  return byMaster(links, master);
}

/** The bridge or bond that gets the frames of a port, through a bond in a bridge too; any other link itself. */
export function topLinkOf(host: Pick<Host, "links">, name: LinkName): LinkName {
  const above = (port: LinkName): LinkName => {
    const master = linkOf(host, port)?.master ?? null;
    return master === null || linkOf(host, master)?.type.kind === "vrf" ? port : master;
  };
  return above(above(name));
}

/** The VLAN links on a link, in the host's order. */
export function vlansOfLink({ links }: Pick<Host, "links">, lower: LinkName): readonly Link[] {
  return byLower(links, lower);
}

/** The addresses of a link, in the kernel's order. */
export function addressesOfLink({ addresses }: Pick<Host, "addresses">, link: LinkName): readonly Address[] {
  return byLink(addresses, link);
}

function finderBy<T>(
  keyOf: (value: T) => LinkName | null,
): (list: readonly T[], key: LinkName) => readonly T[] {
  const index = memoized((list: readonly T[]) => groupBy(list, keyOf));
  return (list, key) =>
    list.length > SHORT ? (index(list).get(key) ?? []) : list.filter((value) => keyOf(value) === key);
}

/** Whether a NIC carries nothing, so that no neighbour shows where it is plugged in. One that is up without a carrier is unplugged. */
export function isSpareNic(host: Host | undefined, name: LinkName): boolean {
  const link = host === undefined ? null : linkOf(host, name);
  if (host === undefined || link?.type.kind !== "ethernet") return false;
  const own = [...addressesOfLink(host, name), ...(host.ipv6 ? addressesOfLink(host.ipv6, name) : [])];
  const uses = own.filter(({ origin }) => origin !== "kernel").length + vlansOfLink(host, name).length;
  return !link.isUp || (link.hasCarrier && link.master === null && uses === 0);
}
