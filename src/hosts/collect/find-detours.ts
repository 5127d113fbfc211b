import type { Detour } from "#hosts/transport/index.js";
import {
  type Address,
  configuredAddresses,
  type Host,
  type HostId,
  isDevice,
  isPlaceholder,
  isUnread,
  linkOf,
  mayHaveRole,
  networkOf,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, familyOf, formatIp, linkLocalOf, type Mac } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";

const MAX_NEIGHBOURS = 8;
const MAX_ADDRESSES = 2;

/** The addresses and MAC addresses that a lost host is known by. */
interface Whereabouts {
  readonly addresses: readonly Address[];
  readonly macsOf: (address: Address) => readonly Mac[];
}

/**
 * The ways in which a lost host's neighbours may still reach it: at its addresses, at the IPv6 link-local address of its NIC, which
 * needs no IPv4 at all, or with a pinned ARP entry. The first state is the current one; the others add what was known of the host.
 */
export function findDetours(
  lost: HostId,
  states: readonly Snapshot[],
  thisMachine: HostId | null,
): readonly Detour[] {
  const others = [...(states[0]?.hosts.values() ?? [])].filter(
    (host) => host.id !== lost && !isUnread(host) && !isDevice(host),
  );
  const known = locate(lost, states, others);
  const cachedMacs = new Set(known.addresses.flatMap((address) => findCached(address, others)));
  // A host that answers ARP for others does not receive its own replies, so its cache is right.
  const rank = (host: Host): number =>
    2 * Number(host.links.some(({ mac }) => mac !== null && cachedMacs.has(mac))) +
    Number(known.addresses.some((address) => findLeg(host, address) !== undefined));
  return others
    .filter(({ id, addresses }) => id !== thisMachine && addresses.length > 0)
    .toSorted((one, other) => rank(other) - rank(one))
    .slice(0, known.addresses.length === 0 ? 0 : MAX_NEIGHBOURS)
    .flatMap((via) => detoursVia(via, known));
}

/** Tells the operator how a host was reached. */
export function describeDetour(host: HostId, { via, pin }: Detour): string {
  const pinned = pin === undefined ? "" : `, with ${pin.address} pinned to ${pin.mac} there for now`;
  return `\`${host}\` does not answer directly. Reached it through \`${via}\`${pinned}.`;
}

function locate(lost: HostId, states: readonly Snapshot[], others: readonly Host[]): Whereabouts {
  const stages = states.flatMap(({ hosts }) => hosts.get(lost) ?? []);
  const all = states.flatMap(({ hosts }) => [...hosts.values()]);
  const foreign = new Set(others.flatMap(({ links }) => links.map(({ mac }) => mac)));
  const macsOf = (address: Address): readonly Mac[] => {
    const own = stages.flatMap((host) => {
      const mac = linkOf(host, address.link)?.mac ?? null;
      return mac === null || (isUnread(host) && isPlaceholder(mac)) ? [] : mac;
    });
    const macs = new Set([...own, ...findCached(address, all)]);
    return [...macs].filter((mac) => !foreign.has(mac)).slice(0, MAX_ADDRESSES);
  };
  const byIp = new Map(stages.flatMap(lanAddresses).map((address) => [address.ip, address]));
  return { addresses: [...byIp.values()], macsOf };
}

function lanAddresses(host: Host): readonly Address[] {
  const inner = host.links.filter(
    (link) => isClusterLink(link) || mayHaveRole(link.name, "container-bridge"),
  );
  return configuredAddresses(host).filter(
    ({ scope, link }) => scope === "global" && !inner.some(({ name }) => name === link),
  );
}

function findCached({ ip }: Address, hosts: readonly Host[]): readonly Mac[] {
  return hosts.flatMap((host) =>
    viewOf(host, familyOf(ip)).neighbours.flatMap((entry) => (entry.ip === ip && entry.mac) || []),
  );
}

function findLeg(host: Host, { ip }: Address): Address | undefined {
  return lanAddresses(host).find((own) => contains(networkOf(own), ip));
}

function detoursVia(via: Host, { addresses, macsOf }: Whereabouts): readonly Detour[] {
  const near = addresses.filter((address) => findLeg(via, address) !== undefined);
  const tried = (near.length > 0 ? near : addresses).slice(0, MAX_ADDRESSES);
  const pins = tried.flatMap((each) => {
    const link = findLeg(via, each)?.link;
    return link === undefined ? [] : macsOf(each).map((mac) => ({ link, mac, address: formatIp(each.ip) }));
  });
  const linkLocal = new Set(pins.map(({ mac, link }) => `${linkLocalOf(mac)}%${link}`));
  return [
    { via: via.id, addresses: [...tried.map(({ ip }) => formatIp(ip)), ...linkLocal] },
    ...pins.map((pin) => ({ via: via.id, addresses: [pin.address], pin })),
  ];
}
