import {
  cached,
  type DisjointSets,
  distinctBy,
  distinctRoutes,
  everyStage,
  firstPlace,
  grouped,
  type HostId,
  type LinkName,
  memoized,
  type Route,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import {
  comparePrefixes,
  familyOf,
  hostPrefix,
  type Ip,
  overlaps,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { isOfOneLink } from "./find-lenders.js";
import { inAnyStage, memberOf, memberOfVlan, SHARED, tieLinks } from "./tie-links.js";
import { findTouched } from "./touched.js";
import { findUsedAddresses, namedByRoute } from "./used-addresses.js";

/** The name of an independent part of a fleet, or null for the rest, which all flows share. */
export type FleetPart = string | null;

/**
 * A part is a set of networks with the links and routes that lead only to them, such as a storage VLAN on all hosts, or a static route.
 * In no stage does a flow meet any part but that of its destination.
 */
export interface FleetParts {
  readonly ofLink: (host: HostId, link: LinkName | null) => FleetPart;
  readonly ofRoute: (host: HostId, route: Route) => FleetPart;
  readonly ofVlan: (id: number) => FleetPart;
  readonly ofAddress: (ip: Ip) => FleetPart;
}

/** A member of a set with some of its addresses. */
interface Holding {
  readonly member: string;
  readonly network: Prefix;
}

interface Holdings {
  /** Only packets to or from these networks can tell what the member does. */
  readonly served: readonly Holding[];
  /** Packets that meet the member may get these as their source or next hop. */
  readonly used: readonly Holding[];
  /** A router sends redirects to the addresses in these, whichever link has them. */
  readonly onLink: readonly Holding[];
}

/**
 * Divides a fleet of one family into parts; null if a firewall computes addresses.
 *
 * @param together Groups of addresses that one flow tries in turn.
 */
export function findParts(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  together: readonly (readonly Ip[])[],
): FleetParts | null {
  const common = findUsedAddresses(hosts.flatMap(everyStage));
  if (common === null) return null;
  const sets = tieLinks(hosts, segments);
  const own = hosts.map(listHoldings);
  const used = [
    ...own.flatMap((each) => each.used),
    ...common.map((network) => ({ member: SHARED, network })),
    ...together.flatMap((ips) => ips.map((ip) => ({ member: `flow ${ips}`, network: hostPrefix(ip) }))),
  ];
  const changed = hosts.flatMap(listChangedRoutes);
  const served = [
    ...own.flatMap((each) => each.served),
    // A route can be a part even if its link is shared.
    ...changed.map(({ network }) => ({ member: nameOf(network), network })),
    ...used,
  ];
  for (const { member } of findHubs(served, changed)) sets.join(member, SHARED);
  shareUsed(sets, { served, used, onLink: own.flatMap((each) => each.onLink) });
  const partOf = (member = SHARED): FleetPart =>
    sets.find(member) === sets.find(SHARED) ? null : sets.find(member);
  const apart = served.filter(({ member }) => partOf(member) !== null);
  const findHolder = indexHoldings(apart);
  for (const { member, network } of apart) sets.join(member, findHolder(network)?.member ?? member);
  const ofNetwork = memoized((network: Prefix): FleetPart => {
    const holder = findHolder(network);
    return holder && holder.network.length <= network.length ? partOf(holder.member) : null;
  });
  const linksOf = memoized((_host: HostId) => new Map<LinkName | null, FleetPart>());
  const ofLink: FleetParts["ofLink"] = (host, link) =>
    cached(linksOf(host), link, () => partOf(memberOf(host, link)));
  return {
    ofLink,
    ofRoute: (host, { link, destination }) => ofLink(host, link) ?? ofNetwork(destination),
    ofVlan: (id) => partOf(memberOfVlan(id)),
    ofAddress: (ip) => ofNetwork(hostPrefix(ip)),
  };
}

function listHoldings(host: StagedHost): Holdings {
  const stages = everyStage(host);
  const hold = (link: LinkName | null, network: Prefix): readonly Holding[] =>
    isOfOneLink(network) ? [] : [{ member: memberOf(host.id, link), network }];
  const holdAll = (link: LinkName | null, ips: readonly (Ip | null)[]): readonly Holding[] =>
    ips.flatMap((ip) => (ip === null ? [] : hold(link, hostPrefix(ip))));
  const routes = [...distinctRoutes(stages)];
  const addresses = inAnyStage(stages, (stage) => stage.addresses);
  const links = inAnyStage(stages, (stage) => stage.links);
  const wires = new Set(links.filter(({ type }) => type.kind !== "other").map(({ name }) => name));
  return {
    served: [
      ...routes.flatMap(({ link, destination }) => hold(link, destination)),
      ...addresses.flatMap(({ link, ip, peer, length }) => hold(link, prefix(peer ?? ip, length))),
    ],
    used: [
      ...routes.flatMap((route) => holdAll(route.link, namedByRoute(route))),
      ...addresses.flatMap(({ link, ip, peer }) => holdAll(link, [ip, peer])),
      ...inAnyStage(stages, (stage) => stage.neighbours).flatMap(({ link, ip }) => holdAll(link, [ip])),
    ],
    onLink: routes
      .filter(({ gateway, link }) => gateway === null && link !== null && wires.has(link))
      .flatMap(({ link, destination }) => hold(link, destination)),
  };
}

function nameOf({ address, length }: Prefix): string {
  return `network ${address}/${length}`;
}

/** The links and networks of the routes that have commands of their own. */
function listChangedRoutes(host: StagedHost): readonly Holding[] {
  return everyStage(host)
    .flatMap((stage, at, stages) => findTouched(stages[at - 1] ?? stage, stage) ?? [])
    .flatMap(({ links, routes }) => (links.length > 0 ? [] : routes))
    .map(({ link, destination }) => ({ member: memberOf(host.id, link), network: destination }));
}

const MANY_NETWORKS = 4;

/** A network around many others, or the link of many changed routes, counts as shared, so that those stay independent. */
function findHubs(served: readonly Holding[], changed: readonly Holding[]): readonly Holding[] {
  const subnets = served.filter(({ network }) => network.length < familyOf(network.address).bits);
  const all = [...subnets, ...changed].map(({ network }) => network);
  const around = distinctBy(all, nameOf)
    .toSorted(comparePrefixes)
    .filter((network, at, sorted) => {
      const later = sorted[at + MANY_NETWORKS];
      return later !== undefined && overlaps(network, later);
    });
  const names = new Set(around.map(nameOf));
  const busy = grouped(changed, ({ member }) => member).filter(({ length }) => length > 2 * MANY_NETWORKS);
  return [...subnets.filter(({ network }) => names.has(nameOf(network))), ...busy.flat()];
}

/** Any flow may look up an address that a shared member uses, so whatever serves that address is shared too. */
function shareUsed(sets: DisjointSets, { served, used, onLink }: Holdings): void {
  const isShared = ({ member }: Holding): boolean => sets.find(member) === sets.find(SHARED);
  const overlapping = (some: readonly Holding[], others: readonly Holding[]): readonly Holding[] => {
    const findShared = indexHoldings(others.filter(isShared));
    return some.filter((each) => !isShared(each) && findShared(each.network) !== undefined);
  };
  let found: readonly Holding[];
  do {
    found = [...overlapping(served, used), ...overlapping(used, onLink)];
    for (const { member } of found) sets.join(member, SHARED);
  } while (found.length > 0);
}

/** Returns a search for a holding that overlaps a network and lies in no wider one. */
function indexHoldings(holdings: readonly Holding[]): (network: Prefix) => Holding | undefined {
  const widest: Holding[] = [];
  // A network sorts before those inside it.
  for (const each of holdings.toSorted((a, b) => comparePrefixes(a.network, b.network))) {
    const last = widest.at(-1);
    if (last === undefined || !overlaps(last.network, each.network)) widest.push(each);
  }
  return (network) => {
    const place = firstPlace(widest, (other) => comparePrefixes(other.network, network) > 0);
    return [widest[place - 1], widest[place]].find((other) => other && overlaps(other.network, network));
  };
}
