import {
  cached,
  groupBy,
  type Host,
  hasRole,
  isContainerNetworkLink,
  isTransientLink,
  viewsOf,
} from "#model/index.js";
import { familyOf, type Ip, networkPart, type Prefix } from "#model/ip/index.js";

/** Tells the fleet's own addresses from those of other machines. */
export interface FleetAddresses {
  readonly hostOf: (ip: Ip) => Host | undefined;
  /** Whether it belongs to a pod, a container or a guest of any host. */
  readonly isHosted: (ip: Ip) => boolean;
}

/** Indexes the addresses of these hosts, their pods and their guests, from live state alone. */
export function indexAddresses(hosts: readonly Host[]): FleetAddresses {
  const owners = new Map(hosts.flatMap((host) => ownIps(host).map((ip) => [ip, host] as const)));
  const guests = findBridgedGuests(hosts);
  const byLength = new Map<number, Set<Ip>>();
  for (const { address, length } of hosts.flatMap(findInnerNetworks))
    cached(byLength, length, () => new Set<Ip>()).add(address);
  const isInner = (ip: Ip): boolean =>
    [...byLength].some(([length, all]) => length <= familyOf(ip).bits && all.has(networkPart(ip, length)));
  return { hostOf: (ip) => owners.get(ip), isHosted: (ip) => guests.has(ip) || isInner(ip) };
}

/** All addresses that a host holds, temporary ones included. */
export function ownIps(host: Host): readonly Ip[] {
  return viewsOf(host).flatMap(({ addresses }) => addresses.map(({ ip }) => ip));
}

/** A hypervisor knows only the MAC address of a bridged guest. Any host's neighbour table may have the rest. */
function findBridgedGuests(hosts: readonly Host[]): ReadonlySet<Ip> {
  const entries = hosts.flatMap(({ fdb }) => fdb);
  const macs = new Set(entries.flatMap(({ link, mac }) => (hasRole(link, "guest", "veth") ? mac : [])));
  const neighbours = hosts.flatMap(viewsOf).flatMap((view) => view.neighbours);
  return new Set(neighbours.flatMap(({ ip, mac }) => (mac !== null && macs.has(mac) ? ip : [])));
}

/** The networks on interfaces that lead only to pods or guests. */
function findInnerNetworks(host: Host): readonly Prefix[] {
  const ports = groupBy(host.links, ({ master }) => master);
  const inner = new Set(
    host.links
      .map(({ name }) => name)
      .filter(
        (name) =>
          isContainerNetworkLink(name) ||
          hasRole(name, "guest", "guest-bridge") ||
          ports.get(name)?.every((port) => isTransientLink(port.name)),
      ),
  );
  return viewsOf(host)
    .flatMap(({ routes }) => routes)
    .filter(
      ({ link, gateway }) =>
        link !== null && inner.has(link) && (gateway === null || isContainerNetworkLink(link)),
    )
    .flatMap(({ destination }) => (destination.length > 0 ? destination : []));
}
