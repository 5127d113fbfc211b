import {
  distinctBy,
  type Host,
  type HostId,
  holdsIp,
  isDevice,
  type Neighbour,
  roleOfLink,
  type Snapshot,
  topLinkOf,
} from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { findNewVips } from "#plan/uses/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";

/** A MAC address that one cache has for this many addresses may be a proxy's. The probe of `apply` tells. */
const PROXIED = 4;

/** One objection for each new IPv4 address that an ARP cache on its segment shows on a machine outside the fleet. */
export function refuseTakenAddresses(ends: NetworkEnds): readonly RefusedOutcome[] {
  const [before, after] = [ends.before.snapshot, ends.after.snapshot];
  const hosts = [...before.hosts.values()];
  if (hosts.every(({ neighbours }) => neighbours.length === 0)) return [];
  const takers = findTakers(ends);
  const ownMacs = new Set(hosts.flatMap((host) => (isDevice(host) ? [] : host.links.map(({ mac }) => mac))));
  const seen = hosts.flatMap((observer) =>
    observer.neighbours.flatMap((entry) => {
      const taker = takers.get(entry.ip);
      if (taker === undefined || !isLearnt(entry) || ownMacs.has(entry.mac)) return [];
      const isProxied = observer.neighbours.filter(({ mac }) => mac === entry.mac).length >= PROXIED;
      return !isProxied && sharesSegment(after, observer, entry, taker) ? { observer, entry, taker } : [];
    }),
  );
  return distinctBy(seen, ({ entry }) => formatIp(entry.ip)).map(({ observer, entry, taker }) => {
    const address = formatIp(entry.ip);
    const why = `\`${taker}\` would take \`${address}\`, which another machine has: the ARP cache of \`${observer.id}\` shows it at ${entry.mac} on \`${entry.link}\` (${entry.state}). Choose an unused address, unless that machine has given this one up.`;
    return about([address], refused(why));
  });
}

/** The addresses that no host has before the change, each with a host that takes it. A device may be the machine in the cache. */
function findTakers({ before, after }: NetworkEnds): ReadonlyMap<Ip, HostId> {
  const old = new Set(
    [...before.snapshot.hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip)),
  );
  const taken = [
    ...[...after.snapshot.hosts.values()]
      .filter((host) => before.snapshot.hosts.has(host.id) && !isDevice(host))
      .flatMap(({ id, addresses }) =>
        addresses
          .filter(({ link }) => roleOfLink(link) === null && link !== "lo")
          .map(({ ip }) => [ip, id] as const),
      ),
    ...[...findNewVips({ before, after })].map(([ip, { host }]) => [ip, host] as const),
  ];
  return new Map(taken.filter(([ip]) => !old.has(ip)));
}

function isLearnt({ mac, state, isProxy, link }: Neighbour): boolean {
  return (
    mac !== null &&
    !isProxy &&
    roleOfLink(link) === null &&
    !["failed", "incomplete", "noarp"].includes(state)
  );
}

function sharesSegment(after: Snapshot, observer: Host, { link, ip }: Neighbour, taker: HostId): boolean {
  const later = after.hosts.get(observer.id);
  if (later === undefined || observer.id === taker) return later !== undefined;
  return topologyOf(after)
    .neighboursOf(later, topLinkOf(later, link))
    .some(
      ({ host, link: own }) =>
        host.id === taker &&
        (!holdsIp(host, ip) || host.addresses.some((each) => each.ip === ip && each.link === own.name)),
    );
}
