import {
  type Address,
  findPlug,
  groupBy,
  type Host,
  type HostId,
  indexSockets,
  type Link,
  type LinkName,
  MAIN_TABLE,
  type Route,
  type Segment,
  type Snapshot,
} from "#model/index.js";
import { contains, type Ip, isLoopbackIp } from "#model/ip/index.js";
import { wiringPartOf } from "../wiring/wiring-hosts.js";

/** The fleet before and after the change, as far as proposals need it. Proposals may be wrong about it; the proof is not. */
export interface TemporarySurroundings {
  readonly hosts: readonly HostId[];
  /** Before and after. */
  readonly endsOf: (host: HostId) => readonly Host[];
  /** The owners of an address before or after the change. */
  readonly ownersOf: (address: Ip) => readonly HostId[];
  /** A host's addresses before or after the change, excluding loopback. */
  readonly addressesOf: (host: HostId) => readonly Ip[];
  /** Its links that frames can reach at either end, with their broadcast domains. */
  readonly legsOf: (host: HostId) => readonly HostLeg[];
  /** Says where a link is plugged in, so that the links of two hosts can be matched whatever their names. */
  readonly placeOf: (host: HostId, link: LinkName) => string;
  /** Other hosts' legs in the same broadcast domain; only the first few of many equivalent hosts. */
  readonly near: (leg: HostLeg) => readonly HostLeg[];
  /** The legs of an address's owners in the same broadcast domain. */
  readonly ownersNear: (leg: HostLeg, address: Ip) => readonly HostLeg[];
}

/** A host's link in a broadcast domain. */
export interface HostLeg {
  readonly host: HostId;
  readonly link: Link;
  readonly domain: string;
  /** Its addresses at either end. */
  readonly addresses: readonly Address[];
}

/** Both ends of a flow, and one more that stands for all others. */
const OF_A_CLASS = 3;

/** Scans both networks once; `alike` returns the hosts in a host's class. */
export function survey(
  before: Snapshot,
  after: Snapshot,
  alike: (host: HostId) => readonly HostId[],
): TemporarySurroundings {
  const hosts = [...before.hosts.keys()].filter((host) => wiringPartOf(host) === null);
  const ends = (host: HostId): readonly Host[] =>
    [before.hosts.get(host), after.hosts.get(host)].filter((end) => end !== undefined);
  const domainOf = joinDomains(hosts.flatMap(ends), [...before.segments, ...after.segments]);
  const legs = hosts.flatMap((host) => collectLegs(ends(host), domainOf));
  const byHost = groupBy(legs, ({ host }) => host);
  const byDomain = groupBy(
    legs.filter(({ host }) => alike(host).slice(0, OF_A_CLASS).includes(host)),
    ({ domain }) => domain,
  );
  const owners = groupBy(
    hosts.flatMap((host) => ownAddresses(ends(host)).map((ip) => ({ host, ip }))),
    ({ ip }) => ip,
  );
  const ownersOf = (address: Ip): readonly HostId[] => [
    ...new Set((owners.get(address) ?? []).map(({ host }) => host)),
  ];
  const legsOf = (host: HostId): readonly HostLeg[] => byHost.get(host) ?? [];
  return {
    hosts,
    endsOf: ends,
    ownersOf,
    addressesOf: (host) => ownAddresses(ends(host)),
    legsOf,
    placeOf: (host, link) => {
      const own = legsOf(host).find((leg) => leg.link.name === link);
      if (own === undefined) return link;
      const beside = legsOf(host).filter(({ domain }) => domain === own.domain);
      return `${own.domain} ${beside.indexOf(own)}`;
    },
    near: (leg) => (byDomain.get(leg.domain) ?? []).filter(({ host }) => host !== leg.host),
    ownersNear: (leg, address) =>
      ownersOf(address)
        .flatMap(legsOf)
        .filter(({ host, domain }) => host !== leg.host && domain === leg.domain),
  };
}

function ownAddresses(ends: readonly Host[]): readonly Ip[] {
  const all = ends.flatMap((end) =>
    end.addresses.flatMap(({ ip, origin }) => (origin === "kernel" ? [] : ip)),
  );
  return [...new Set(all)].filter((ip) => !isLoopbackIp(ip));
}

type DomainOf = (host: Host, link: Link) => string | null;

/** Segments that some bridge joins are one domain; each VLAN on it is one of its own. */
function joinDomains(ends: readonly Host[], segments: readonly Segment[]): DomainOf {
  const parents = new Map<string, string>();
  const root = (name: string): string => {
    const parent = parents.get(name);
    return parent === undefined ? name : root(parent);
  };
  const sockets = indexSockets(segments);
  const portOf = (host: HostId, link: LinkName): string | undefined =>
    sockets.get(`${host} ${link}`)?.segment;
  for (const host of ends) {
    for (const { name, master } of host.links) {
      const port = portOf(host.id, name);
      const bridge = `${host.id} ${master}`;
      if (master === null || port === undefined || root(port) === root(bridge)) continue;
      parents.set(root(port), root(bridge));
    }
  }
  return (host, link) => {
    const vlan = link.type.kind === "vlan" ? link.type : null;
    const base = vlan?.lower ?? link.name;
    const id = vlan?.id ?? findPlug(host, link.name, sockets)?.vlan ?? null;
    const tag = id === null ? "" : `#${id}`;
    const isBridge = host.links.some(({ master }) => master === base);
    const port = isBridge ? `${host.id} ${base}` : portOf(host.id, base);
    return port === undefined ? null : `${root(port)}${tag}`;
  };
}

/** A link that is in another domain after the change has two legs. */
function collectLegs(ends: readonly Host[], domainOf: DomainOf): readonly HostLeg[] {
  const legs = new Map<string, HostLeg>();
  for (const end of ends) {
    for (const link of end.links) {
      const domain = domainOf(end, link);
      if (domain === null) continue;
      const key = `${link.name} ${domain}`;
      const own = end.addresses.filter(
        (address) => address.link === link.name && address.origin === undefined,
      );
      const known = legs.get(key);
      const fresh = own.filter(
        ({ ip, length }) => !known?.addresses.some((a) => a.ip === ip && a.length === length),
      );
      legs.set(key, { host: end.id, link, domain, addresses: [...(known?.addresses ?? []), ...fresh] });
    }
  }
  return [...legs.values()];
}

/** A host's route to a destination in the main table, ignoring policy rules; null if there is none. */
export function routeTo(host: Host | undefined, destination: Ip): Route | null {
  let best: Route | null = null;
  for (const route of host?.routes ?? []) {
    if (route.table !== MAIN_TABLE || !contains(route.destination, destination)) continue;
    const isBetter =
      best === null ||
      route.destination.length > best.destination.length ||
      (route.destination.length === best.destination.length && route.metric < best.metric);
    if (isBetter) best = route;
  }
  return best;
}

/** Whether a host forwards at either end. */
export function forwards(ends: readonly Host[]): boolean {
  return ends.some(({ sysctls }) =>
    [...sysctls].some(([key, value]) => value !== 0 && (key === "ip_forward" || key.endsWith(".forwarding"))),
  );
}
