import { type Address, type Host, isDefaultRoute, type LinkName } from "#model/index.js";
import {
  bitsOf,
  contains,
  formatIp,
  type Ip,
  isMulticastIp,
  type Mac,
  type Prefix,
  parsePrefix,
  prefix,
} from "#model/ip/index.js";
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
  const own = new Set(state.addresses.map(({ ip }) => ip));
  const networks = state.addresses.filter(({ link }) => wired.has(link)).map(networkOf);
  const named = [
    ...state.neighbours.filter(({ link }) => wired.has(link)).map(({ ip }) => ip),
    ...state.routes.flatMap(({ gateway, link }) =>
      gateway !== null && link !== null && wired.has(link) ? [gateway] : [],
    ),
    ...others.filter((ip) => networks.some((network) => contains(network, ip))),
  ];
  return [...new Set(named)].filter((ip) => !own.has(ip) && !isMulticastIp(ip));
}

function wiredLinks({ state, survey }: Seen): ReadonlySet<LinkName> {
  const cables = new Set(cablesOf(state, survey).map(({ name }) => name));
  return new Set(
    state.links.flatMap(({ name }) => (cablesBelow(state, name, cables).length > 0 ? [name] : [])),
  );
}

function networkOf({ ip, length }: Address): ReturnType<typeof prefix> {
  return prefix(ip, length);
}

/** Neighbours that are not among the hosts, after each was probed once. `answered` lists those that replied, as dotted quads. */
export function findStrangers(hosts: readonly Seen[], answered: ReadonlySet<string>): readonly Stranger[] {
  const known = new Set(hosts.flatMap(({ state }) => state.links.flatMap(({ mac }) => mac ?? [])));
  const owned = new Set(hosts.flatMap(({ state }) => state.addresses.map(({ ip }) => ip)));
  const found = new Map<Mac, Stranger>();
  for (const stranger of hosts.flatMap((host) => strangersOf(host, answered))) {
    const isOurs = known.has(stranger.mac) || stranger.addresses.some(({ ip }) => owned.has(ip));
    if (!isOurs) found.set(stranger.mac, join(found.get(stranger.mac), stranger));
  }
  // The order of replies may differ between runs.
  return [...found.values()].sort(
    (a, b) => Number(b.isGateway) - Number(a.isGateway) || lowest(a) - lowest(b),
  );
}

function lowest({ addresses }: Stranger): number {
  return Math.min(...addresses.map(({ ip }) => bitsOf(ip)));
}

function strangersOf(host: Seen, answered: ReadonlySet<string>): readonly Stranger[] {
  const wired = wiredLinks(host);
  const gateways = new Set(host.state.routes.filter(isDefaultRoute).map(({ gateway }) => gateway));
  return host.state.neighbours.flatMap(({ ip, mac, link, isProxy, state }): readonly Stranger[] => {
    const answers = answered.has(formatIp(ip));
    const isGateway = gateways.has(ip);
    const isThere = state !== "failed" && !isProxy && wired.has(link) && (answers || isGateway);
    if (mac === null || !isThere) return [];
    const addresses = [{ ip, length: lengthAt(host.state, link, ip) }];
    return [{ mac, addresses, answers, isGateway, mayBeAsked: isPrivate(ip) && !isUplink(host, link) }];
  });
}

/** The prefix length of the host's network that contains this neighbour. The neighbour's own length is unknown. */
function lengthAt({ addresses }: Host, link: LinkName, ip: Ip): number {
  const near = addresses.filter((one) => one.link === link && contains(networkOf(one), ip));
  return Math.max(0, ...near.map(({ length }) => length)) || 32;
}

/** If a router has its own networks, hosts beyond its uplink belong to other people. */
function isUplink({ state, survey }: Seen, link: LinkName): boolean {
  const isFix = state.routes.some((route) => isDefaultRoute(route) && route.link === link);
  return survey.os === "openwrt" && isFix;
}

function join(one: Stranger | undefined, other: Stranger): Stranger {
  if (one === undefined) return other;
  const isNew = other.addresses.filter(({ ip }) => !one.addresses.some((known) => known.ip === ip));
  return {
    mac: one.mac,
    addresses: [...one.addresses, ...isNew],
    answers: one.answers || other.answers,
    isGateway: one.isGateway || other.isGateway,
    mayBeAsked: one.mayBeAsked || other.mayBeAsked,
  };
}

/** Whether two logins reached the same machine. A clone shares the name and perhaps the identity of the original, but not its addresses. */
export function isSameMachine(one: Seen, other: Seen): boolean {
  const addresses = ({ state }: Seen): string =>
    state.addresses
      .filter(({ scope }) => scope === "global")
      .map(({ ip, link }) => `${ip} ${link}`)
      .sort()
      .join();
  const macs = ({ state }: Seen): string => state.links.map(({ mac }) => mac ?? "").join();
  return addresses(one) === addresses(other) && macs(one) === macs(other);
}

/** RFC 1918. Addresses in 100.64.0.0/10 belong to providers and tunnels, and all others may belong to third parties. */
const PRIVATE: readonly Prefix[] = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].flatMap(
  (text) => parsePrefix(text) ?? [],
);

/** Whether an address is in a private network, where a login may be tried on a neighbour that the operator has not listed. */
function isPrivate(ip: Ip): boolean {
  return PRIVATE.some((network) => contains(network, ip));
}
