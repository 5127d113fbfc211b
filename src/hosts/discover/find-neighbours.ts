import {
  type Address,
  distinctBy,
  type Host,
  isDefaultRoute,
  type LinkName,
  lastingIpv6,
  subnetOfIpv6,
} from "#model/index.js";
import {
  compareIps,
  contains,
  formatIp,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  isMulticastIp,
  isPrivateIp,
  type Mac,
  prefix,
} from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { cablesBelow, cablesOf } from "./cables.js";
import type { FoundDevice, FoundHost, NoLogin } from "./found.js";

/** The parts of a host inspected here: its state, and the survey that identifies its cables. */
export type Seen = Pick<FoundHost, "state" | "survey">;

/** One neighbour, identified by MAC address, with everything that hosts know it by. */
export interface Stranger extends Omit<FoundDevice, "id" | "mac" | keyof NoLogin> {
  readonly mac: Mac;
  /** Whether a login may be tried: the address is private and not beyond a router's uplink. */
  readonly mayBeAsked: boolean;
}

/**
 * The neighbours and next hops that a host's tables list on its cables, plus those of `others` (addresses of known hosts) that are in
 * its networks. No network is scanned.
 */
export function addressesToAsk({ state, survey }: Seen, others: readonly Ip[]): readonly Ip[] {
  const wired = wiredLinks({ state, survey });
  const own = new Set(inBothFamilies(state).addresses.map(({ ip }) => ip));
  const networks = inBothFamilies(state)
    .addresses.filter(({ link }) => wired.has(link))
    .map(networkOf);
  const named = [
    ...tellingNeighbours(state)
      .filter(({ link }) => wired.has(link))
      .map(({ ip }) => ip),
    ...inBothFamilies(state).routes.flatMap(({ gateway, link }) =>
      gateway !== null && link !== null && wired.has(link) ? [gateway] : [],
    ),
    ...others.filter((ip) => networks.some((network) => contains(network, ip))),
  ];
  return [...new Set(named)].filter((ip) => !own.has(ip) && !isMulticastIp(ip) && !needsZone(ip));
}

/** A host's link-local IPv6 gateways, each as `ADDRESS%INTERFACE`. A ping to one puts it into the neighbour table. */
export function zonedGateways(seen: Seen): readonly string[] {
  const wired = wiredLinks(seen);
  const all = inBothFamilies(seen.state).routes.flatMap(({ gateway, link }) =>
    gateway !== null && link !== null && needsZone(gateway) && wired.has(link) ? `${gateway}%${link}` : [],
  );
  return [...new Set(all)];
}

function needsZone(ip: Ip): boolean {
  return isIPv6(ip) && isLinkLocalIp(ip);
}

/** Phones and laptops change their IPv6 addresses daily. On a link that has IPv4, only those of routers are worth writing down. */
function tellingNeighbours(state: Host): Host["neighbours"] {
  const { neighbours, routes } = inBothFamilies(state);
  const hops = new Set(routes.map(({ gateway }) => gateway));
  const routers = new Set(
    neighbours.flatMap(({ ip, mac }) => (isIPv6(ip) && hops.has(ip) ? (mac ?? []) : [])),
  );
  const withIpv4 = new Set(state.addresses.map(({ link }) => link));
  return neighbours.filter(
    ({ ip, mac, link }) =>
      !isIPv6(ip) ||
      hops.has(ip) ||
      (!needsZone(ip) && (!withIpv4.has(link) || (mac !== null && routers.has(mac)))),
  );
}

/** The interfaces of a host that have a cable below them. */
export function wiredLinks({ state, survey }: Seen): ReadonlySet<LinkName> {
  const cables = new Set(cablesOf(state, survey).map(({ name }) => name));
  return new Set(
    state.links.flatMap(({ name }) => (cablesBelow(state, name, cables).length > 0 ? [name] : [])),
  );
}

function networkOf({ ip, length }: Address): ReturnType<typeof prefix> {
  return prefix(ip, length);
}

/** Neighbours that are not among the hosts, after each was probed once. `answered` lists those that replied. */
export function findStrangers(hosts: readonly Seen[], answered: ReadonlySet<string>): readonly Stranger[] {
  const known = new Set(hosts.flatMap(({ state }) => state.links.flatMap(({ mac }) => mac ?? [])));
  const owned = new Set(hosts.flatMap(({ state }) => inBothFamilies(state).addresses.map(({ ip }) => ip)));
  const found = new Map<Mac, Stranger>();
  for (const stranger of hosts.flatMap((host) => strangersOf(host, answered))) {
    const isOurs = known.has(stranger.mac) || stranger.addresses.some(({ ip }) => owned.has(ip));
    if (!isOurs) found.set(stranger.mac, join(found.get(stranger.mac), stranger));
  }
  // The order of replies may differ between runs.
  return [...found.values()].sort(
    (a, b) => Number(b.isGateway) - Number(a.isGateway) || compareIps(lowest(a), lowest(b)),
  );
}

function lowest({ addresses }: Stranger): Ip {
  return addresses.map(({ ip }) => ip).reduce((a, b) => (compareIps(a, b) <= 0 ? a : b));
}

function strangersOf(host: Seen, answered: ReadonlySet<string>): readonly Stranger[] {
  const wired = wiredLinks(host);
  const gateways = new Set(
    inBothFamilies(host.state)
      .routes.filter(isDefaultRoute)
      .map(({ gateway }) => gateway),
  );
  const hops = new Set(
    inBothFamilies(host.state).routes.flatMap((route) =>
      (route.nextHops ?? [route]).map(({ gateway }) => gateway),
    ),
  );
  return tellingNeighbours(host.state).flatMap(({ ip, mac, link, isProxy, state }): readonly Stranger[] => {
    const answers = answered.has(formatIp(ip));
    const isGateway = gateways.has(ip);
    const isThere =
      state !== "failed" && !isProxy && wired.has(link) && (answers || hops.has(ip) || needsZone(ip));
    if (mac === null || !isThere) return [];
    const addresses = [{ ip, length: lengthAt(host.state, link, ip) }];
    const served = lastingIpv6(isIPv6(ip) && isGateway ? host.state.ipv6?.addresses : []).filter(
      (own) => own.link === link && (own.length < 128 || own.origin),
    );
    const subnets = served.map((own) => ({ subnet: subnetOfIpv6(own), at: ip }));
    return [
      {
        mac,
        addresses,
        answers,
        isGateway,
        ...(subnets.length > 0 && { subnets }),
        mayBeAsked: isPrivateIp(ip) && !isUplink(host, link),
      },
    ];
  });
}

/** The prefix length of the host's network that contains this neighbour. The neighbour's own length is unknown. */
function lengthAt(state: Host, link: LinkName, ip: Ip): number {
  const near = inBothFamilies(state).addresses.filter(
    (one) => one.link === link && contains(networkOf(one), ip),
  );
  return Math.max(0, ...near.map(({ length }) => length)) || (isIPv6(ip) ? 64 : 32);
}

/** If a router has its own networks, hosts beyond its uplink belong to other people. */
function isUplink({ state, survey }: Seen, link: LinkName): boolean {
  const isFix = inBothFamilies(state).routes.some((route) => isDefaultRoute(route) && route.link === link);
  return survey.os === "openwrt" && isFix;
}

function join(one: Stranger | undefined, other: Stranger): Stranger {
  if (one === undefined) return other;
  const isNew = other.addresses.filter(({ ip }) => !one.addresses.some((known) => known.ip === ip));
  const subnets = distinctBy([...(one.subnets ?? []), ...(other.subnets ?? [])], ({ subnet }) => subnet);
  // A login is tried at the first address.
  const rank = (ip: Ip): number => (isIPv6(ip) ? 1 + Number(!isPrivateIp(ip)) + Number(needsZone(ip)) : 0);
  const addresses = [...one.addresses, ...isNew].sort((a, b) => rank(a.ip) - rank(b.ip));
  const hasIpv4 = (each: Stranger): boolean => each.addresses.some(({ ip }) => !isIPv6(ip));
  const deciding = [one, other].some(hasIpv4) ? [one, other].filter(hasIpv4) : [one, other];
  return {
    mac: one.mac,
    addresses,
    ...(subnets.length > 0 && { subnets }),
    answers: one.answers || other.answers,
    isGateway: one.isGateway || other.isGateway,
    mayBeAsked: deciding.some(({ mayBeAsked }) => mayBeAsked),
  };
}

/** Whether two logins reached the same machine. A clone shares the name and perhaps the identity of the original, but not its addresses. */
export function isSameMachine(one: Seen, other: Seen): boolean {
  const addresses = ({ state }: Seen): string =>
    inBothFamilies(state)
      .addresses.filter(({ scope }) => scope === "global")
      .map(({ ip, link }) => `${ip} ${link}`)
      .sort()
      .join();
  const macs = ({ state }: Seen): string => state.links.map(({ mac }) => mac ?? "").join();
  return addresses(one) === addresses(other) && macs(one) === macs(other);
}
