import {
  attributeOf,
  cached,
  groupBy,
  type Host,
  isIsolated,
  isSameValue,
  type Link,
  type LinkName,
  type LinkType,
  linksBelow,
  memoized,
  memoizedSlot,
  type Segment,
  vlansKey,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { readBondEnd } from "./bond-ends.js";
import { DomainGraph, type HostStates, TUNNEL_BYTES } from "./domain-graph.js";
import { cableIsolatedGuests, joinGuests } from "./guests.js";
import { joinBonds } from "./join-bonds.js";
import { joinBridges } from "./join-bridges.js";
import type { Leg } from "./leg.js";
import { buildPortPaths, type PortOnWay } from "./port-paths.js";
import { buildWiring, type Wiring } from "./wiring.js";

/** A broadcast domain: everything that receives a broadcast from one of its legs. */
export interface Domain {
  readonly legs: readonly Leg[];
  readonly byMac: LegIndex<Mac>;
  readonly byHost: LegIndex<number>;
  /** Why frames of this domain cannot be followed, or null. */
  readonly unknown: string | null;
  /** Why the domain may have unknown receivers, or null. A frame that no known leg accepts may then still arrive. */
  readonly fog: string | null;
  /** Whether a host may be such a receiver of another's ARP request; missing if any may. */
  readonly mayHide?: ((host: number, asker: number) => boolean) | undefined;
  /** The paths of frames between bridges; null if every frame reaches the owner of its MAC anyway. */
  readonly wiring: Wiring | null;
  /** The ports of bridges and bonds that a frame goes through from leg to leg. */
  readonly portsBetween: (from: Leg, to: Leg) => readonly PortOnWay[];
}

/** Legs by key; a key without legs has no entry. */
export interface LegIndex<K> {
  readonly get: (key: K) => readonly Leg[] | undefined;
  readonly has: (key: K) => boolean;
}

/** An index that finds a key's legs lazily. */
export function indexBy<K>(find: (key: K) => readonly Leg[]): LegIndex<K> {
  const get = (key: K): readonly Leg[] | undefined => {
    const found = find(key);
    return found.length === 0 ? undefined : found;
  };
  return { get, has: (key) => get(key) !== undefined };
}

/** Which domain a host's link sends into. */
export interface Layer2 {
  readonly domainOf: (host: number, link: LinkName) => Domain | null;
  /** Whether the host has a leg in a domain that is not fully known. */
  readonly isInFog: (host: number) => boolean;
}

/** Outside a bridge these are in no domain: adding or removing a tunnel does not affect links on the wire. */
const RECEIVES_NOTHING: ReadonlySet<LinkType["kind"]> = new Set(["loopback", "dummy", "vxlan"]);

/** The part of a host that layer 2 depends on, as a comparison key. Addresses and routes do not affect it. */
export function layer2Shape({ host }: CompiledHost): string {
  const macs = host.links.filter(isOfLayer2).map(({ mac }) => mac);
  const entries = host.fdb.filter((entry) => entry.master !== null).map((entry) => JSON.stringify(entry));
  return `${linksShape(host)} ${macs} ${entries}`;
}

/** The same without MAC addresses and forwarding entries. */
export function linksShape(host: Host): string {
  const shape = knownShape(host.links);
  shape.value ??= host.links
    .filter(isOfLayer2)
    .map((link) =>
      link.type.kind === "bond" ? `${linkShape(link)} ${bondShape(host, link)}` : linkShape(link),
    )
    .join();
  return shape.value;
}

/** The stages of a host share most of their links, and often all. */
const knownShape = memoizedSlot<readonly Link[], string>();

const linkShape = memoized((link: Link): string => {
  const { name, type, isUp, hasCarrier, master, bridgeVlans, mtu } = link;
  return JSON.stringify([
    name,
    type,
    isUp,
    hasCarrier,
    master,
    vlansKey(bridgeVlans),
    mtu < TUNNEL_BYTES,
    isIsolated(link),
  ]);
});

function isOfLayer2({ master, type }: Link): boolean {
  return master !== null || !RECEIVES_NOTHING.has(type.kind);
}

function bondShape(host: Host, bond: Link): unknown {
  const { ports, main, usesAll, isObserved } = readBondEnd(host, bond);
  return [
    ports.map(({ name }) => name),
    main?.name,
    usesAll,
    isObserved,
    attributeOf(bond, "bond.ad_lacp_active"),
  ];
}

/** Whether layer 2 may differ between stages of a host. */
export function variesInLayer2(stages: readonly CompiledHost[]): boolean {
  const [first] = stages;
  if (first === undefined || isOfOneLayer2(stages)) return false;
  const shape = linksShape(first.host);
  return stages.some(({ host }) => linksShape(host) !== shape) || new Set(stages.map(layer2Shape)).size > 1;
}

/** Most stages of most hosts share their links and forwarding entries, and nothing else affects layer 2. */
function isOfOneLayer2([first, ...others]: readonly CompiledHost[]): boolean {
  return others.every(({ host }) => host.links === first?.host.links && host.fdb === first?.host.fdb);
}

/**
 * Joins links into broadcast domains, per VLAN: through segments, and through bridges and bonds inside hosts. Segments learn perfectly;
 * bridges follow their forwarding entries. Spanning tree is not modelled: a domain in which frames could loop, or with a VXLAN port in
 * a bridge, is unknown.
 */
export function buildLayer2(hosts: HostStates, segments: readonly Segment[]): Layer2 {
  const graph = new DomainGraph(hosts, [...segments, ...cableIsolatedGuests(hosts, segments)]);
  joinBridges(hosts, graph);
  joinBonds(hosts, graph);
  joinGuests(hosts, graph);
  const domains = collect(hosts, graph);
  const known = new Map<number, Map<LinkName, Domain | null>>();
  const fogged = new Set(
    [...domains.values()].flatMap(({ fog, legs }) => (fog === null ? [] : legs.map(({ host }) => host))),
  );
  return {
    domainOf: (host, link) => {
      const own = cached(known, host, () => new Map());
      const found = own.get(link);
      if (found !== undefined) return found;
      const plug = graph.plugOf(host, link);
      const domain = plug === null ? null : (domains.get(graph.find(plug)) ?? null);
      own.set(link, domain);
      return domain;
    },
    isInFog: (host) => fogged.has(host),
  };
}

/** The last result built for each list of segments. */
const lastBuilt = memoizedSlot<readonly Segment[], { readonly hosts: HostStates; readonly layer2: Layer2 }>();

/**
 * Like `buildLayer2`, but reuses the last result if no link or forwarding entry has changed. Both ends of a change often have the same
 * layer 2.
 */
export function shareLayer2(hosts: HostStates, segments: readonly Segment[]): Layer2 {
  const last = lastBuilt(segments).value;
  if (last !== undefined && haveSameLinks(last.hosts, hosts)) return last.layer2;
  const layer2 = buildLayer2(hosts, segments);
  lastBuilt(segments).value = { hosts, layer2 };
  return layer2;
}

function haveSameLinks(some: HostStates, others: HostStates): boolean {
  const isSame = ({ host }: CompiledHost, index: number): boolean => {
    const other = others[index]?.host;
    // The search for temporary settings repeats the commands of a host, which gives copies of its links.
    return host.id === other?.id && isSameValue(host.links, other.links) && host.fdb === other.fdb;
  };
  return some.length === others.length && some.every(isSame);
}

function collect(hosts: HostStates, graph: DomainGraph): ReadonlyMap<string, Domain> {
  const members = new Map<string, { readonly legs: Leg[]; readonly plugs: Map<Leg, string> }>();
  hosts.forEach((host, index) => {
    const legs = host.links.flatMap((link) => legOf(host, index, link) ?? []);
    for (const leg of [...legs, ...balancedLegs(host, legs)]) {
      const plug = graph.plugOf(index, leg.link);
      if (plug === null) continue;
      const root = graph.find(plug);
      const found = cached(members, root, () => ({ legs: [], plugs: new Map() }));
      found.legs.push(leg);
      found.plugs.set(leg, plug);
    }
  });
  const marks = graph.marks();
  return new Map(
    [...members].map(([root, { legs, plugs }]) => {
      const unknown = marks.unknown.get(root) ?? null;
      const domain = { ...indexLegs(legs), unknown, fog: marks.fog.get(root) ?? null };
      const given = { domain, plugs, hosts, edgesOf: graph.edgesOf, isGuessed: marks.guessed.has(root) };
      const wiring = unknown === null ? buildWiring(given) : null;
      const reach = marks.leaking.get(root);
      const mayHide =
        reach &&
        ((host: number, asker: number) =>
          reach(root, asker).some((other) => members.get(other)?.legs.some((leg) => leg.host === host)));
      return [root, { ...domain, mayHide, wiring, portsBetween: buildPortPaths(plugs, graph.edgesOf) }];
    }),
  );
}

/** A bridge receives its ports' frames, even those for a port's own address; a plain link receives its own. */
function legOf(host: CompiledHost, index: number, { link }: CompiledLink): Leg | null {
  if (link.mac === null) return null;
  const own = { host: index, link: link.name, mac: link.mac, port: null };
  if (link.master === null) return own;
  const master = host.linkByName.get(link.master)?.link;
  if (master === undefined) return own;
  if (master.type.kind === "bond") return null;
  if (master.type.kind !== "bridge") return own;
  if (link.mac === master.mac || !link.isUp || !link.hasCarrier) return null;
  return { host: index, link: master.name, mac: link.mac, port: link.name };
}

/** A `balance-alb` bond gives some neighbours the address of another of its ports; drivers/net/bonding/bond_alb.c, rlb_arp_xmit. */
function balancedLegs({ host: { links }, linkByName }: CompiledHost, legs: readonly Leg[]): readonly Leg[] {
  const bonds = links.filter(({ type }) => type.kind === "bond" && type.mode === "balance-alb");
  return bonds.flatMap((bond) =>
    legs.flatMap((leg) => {
      const top = leg.mac === bond.mac ? linkByName.get(leg.link)?.link : undefined;
      return (top === undefined ? [] : linksBelow(links, top)).flatMap(({ master, mac, hasCarrier }) =>
        master === bond.name && hasCarrier && mac !== null && mac !== leg.mac ? [{ ...leg, mac }] : [],
      );
    }),
  );
}

function indexLegs(legs: readonly Leg[]): Pick<Domain, "legs" | "byMac" | "byHost"> {
  return { legs, byMac: groupBy(legs, ({ mac }) => mac), byHost: groupBy(legs, ({ host }) => host) };
}
