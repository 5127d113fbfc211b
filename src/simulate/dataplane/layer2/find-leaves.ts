import {
  cached,
  type FdbEntry,
  groupBy,
  type Host,
  type HostId,
  isIsolated,
  type Link,
  type LinkName,
  linkOf,
  linksBelow,
  memoized,
  portsOfLink,
  type Segment,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { CompiledHost, WorldHost } from "../routing/compiled-host.js";
import { findGuests } from "./guests.js";
import { linksShape } from "./layer2.js";
import { type Probed, probeLayer2 } from "./probe-host.js";

/** The hosts that, in all their stages, have no effect on frames between other hosts. */
export interface Leaves {
  readonly hosts: ReadonlySet<number>;
  /** The VLANs that leaves use on each segment that has any leaf. */
  readonly tags: ReadonlyMap<Segment["id"], ReadonlySet<number>>;
  /** The domains of one stage of a leaf, alone on its segments. */
  readonly insideOf: (host: number, stage: number) => Probed | undefined;
  /** Whether the host is a leaf, and the link is on none of its segments in any stage. */
  readonly isInner: (host: number, link: LinkName) => boolean;
  /** The leaves that have a MAC address on a segment in some stage. */
  readonly withMac: (mac: Mac) => readonly number[];
}

/** Finds the leaves of a fleet. Each state of a host is inspected only once for all phases of a plan. */
export function findLeaves(
  hosts: readonly WorldHost[],
  segments: readonly Segment[],
  varying: readonly number[],
): Leaves {
  const site = readSite(segments);
  const insideOf: Leaves["insideOf"] = (host, stage) => {
    const state = hosts[host]?.stages[stage];
    const known = state && cached(site.insides, state, () => new Map<number, Probed>());
    return state && known && cached(known, host, () => probeAlone(site, state, host));
  };
  const joining = findJoinedByTaps(site, { hosts, varying, insideOf });
  const leaves = new Map<HostId, number>();
  const kinds = new Set<LeafKind>();
  hosts.forEach(({ id, stages }, host) => {
    const own = stages.map((state) => cached(site.kindOf, state, () => inspect(site, state)));
    if (joining.has(host) || own.includes(null)) return;
    leaves.set(id, host);
    for (const kind of own) if (kind !== null) kinds.add(kind);
  });
  const tags = new Map<Segment["id"], ReadonlySet<number>>();
  for (const kind of kinds)
    for (const id of kind.segments) tags.set(id, new Set([...(tags.get(id) ?? []), ...kind.tags]));
  const owners = new Map<Mac, readonly number[]>();
  const findOwners = (mac: Mac): readonly number[] =>
    [...(site.byMac.get(mac) ?? [])]
      .flatMap((id) => leaves.get(id) ?? [])
      .filter((at) => hosts[at]?.stages.some((state) => showsMac(site, state, mac)))
      .sort((a, b) => a - b);
  return {
    hosts: new Set(leaves.values()),
    tags,
    insideOf,
    isInner: (host, link) =>
      !joining.has(host) &&
      hosts[host]?.stages.every((state) => site.kindOf.get(state)?.outer.has(link) === false) === true,
    withMac: (mac) => cached(owners, mac, findOwners),
  };
}

/** A wiring, and what has been found out about the hosts on it. */
interface Site {
  readonly cables: ReadonlyMap<HostId, readonly Cable[]>;
  readonly kindOf: WeakMap<CompiledHost, LeafKind | null>;
  /** By cables and links, without MAC addresses: most hosts of a large fleet are alike. */
  readonly kinds: Map<string, LeafKind | null>;
  readonly insides: WeakMap<CompiledHost, Map<number, Probed>>;
  /** Of all states seen so far. */
  readonly byMac: Map<Mac | null, Set<HostId>>;
}

interface Cable {
  readonly segment: Segment;
  readonly port: Segment["ports"][number];
  /** Its segment and untagged VLAN. */
  readonly outlet: string;
  /** At most one other host is on the segment, so a bond may depend on that host's. */
  readonly isDirect: boolean;
}

interface LeafKind {
  readonly segments: readonly Segment["id"][];
  readonly tags: readonly number[];
  /** The links that are on one of the segments. */
  readonly outer: ReadonlySet<LinkName>;
}

const readSite = memoized((segments: readonly Segment[]): Site => {
  const all = segments.flatMap((segment) => {
    const isDirect = new Set(segment.ports.map(({ host }) => host)).size <= 2;
    return segment.ports.map((port) => ({
      segment,
      port,
      isDirect,
      outlet: `${segment.id} ${port.vlan ?? 0}`,
    }));
  });
  const cables = groupBy(all, ({ port }) => port.host);
  return { cables, kindOf: new WeakMap(), kinds: new Map(), insides: new WeakMap(), byMac: new Map() };
});

function showsMac({ kindOf }: Site, state: CompiledHost, mac: Mac): boolean {
  return state.host.links.some((link) => link.mac === mac && kindOf.get(state)?.outer.has(link.name));
}

function cableOf({ cables }: Site, host: HostId, link: LinkName): Cable | undefined {
  return cables.get(host)?.find(({ port }) => port.link === link);
}

function probeAlone(site: Site, state: CompiledHost, index: number): Probed {
  const own = groupBy(site.cables.get(state.host.id) ?? [], ({ segment }) => segment);
  const segments = [...own].map(([segment, cables]) => ({
    ...segment,
    ports: cables.map(({ port }) => port),
  }));
  const tags = tagsOf(site, state.host);
  return probeLayer2(new Map([[index, state]]), segments, () => tags);
}

function tagsOf({ cables }: Site, { id, links }: Host): readonly number[] {
  return [
    ...(cables.get(id) ?? []).flatMap(({ port }) => port.vlan ?? []),
    ...links.flatMap(({ type }) => (type.kind === "vlan" ? type.id : [])),
    ...links.flatMap(({ bridgeVlans: own }) => (own ? [own.pvid ?? 0, ...own.untagged] : [])),
  ];
}

/** Guests and their hypervisors, unless the wiring already puts the guest where its tap leads. */
function findJoinedByTaps(
  site: Site,
  fleet: Pick<Leaves, "insideOf"> & {
    readonly hosts: readonly WorldHost[];
    readonly varying: readonly number[];
  },
): ReadonlySet<number> {
  const states = fleet.hosts.map(({ stages }) => stages[0]).filter((state) => state !== undefined);
  const guests = findGuests(states, (host, link) => cableOf(site, host, link) !== undefined);
  const joined = guests.filter(({ host, hypervisor, tap }) => {
    const [guest, port] = [states[host]?.host, states[hypervisor]?.linkByName.get(tap)?.link];
    if (!guest || !port || isIsolated(port) || fleet.varying.includes(hypervisor)) return true;
    const [cable, more] = site.cables.get(guest.id) ?? [];
    const inside = fleet.insideOf(hypervisor, 0);
    const wired = cable && !more ? inside?.outlets.get(cable.outlet)?.domain : undefined;
    return wired === undefined || wired !== inside?.layer2.domainOf(hypervisor, tap);
  });
  return new Set(joined.flatMap(({ host, hypervisor }) => [host, hypervisor]));
}

function inspect(site: Site, state: CompiledHost): LeafKind | null {
  const { host } = state;
  for (const { mac } of host.links) cached(site.byMac, mac, () => new Set()).add(host.id);
  if (!host.fdb.every((entry) => entry.master === null || isHarmless(site, host, entry))) return null;
  const cables = site.cables.get(host.id) ?? [];
  const key = `${cables.map(({ port, outlet }) => `${port.link} ${outlet} ${port.followsHost}`)} ${linksShape(host)}`;
  return cached(site.kinds, key, () => {
    if (!host.links.every((link) => isDeadEnd(site, host, link))) return null;
    const { layer2, outlets } = probeAlone(site, state, 0);
    const domains = [...outlets.values()].map(({ domain }) => domain);
    const isClear = domains.every(({ unknown, fog }) => unknown === null && fog === null);
    if (!isClear || new Set(domains).size < domains.length) return null;
    const isOuter = (link: LinkName): boolean =>
      domains.some((domain) => domain === layer2.domainOf(0, link));
    const outer = new Set(host.links.map(({ name }) => name).filter(isOuter));
    return { outer, segments: cables.map(({ segment }) => segment.id), tags: tagsOf(site, host) };
  });
}

/** Whether an entry sends no frame away from the owner of its address, wherever else that is. */
function isHarmless(site: Site, host: Host, { mac, master, link, isPermanent }: FdbEntry): boolean {
  const [bridge, port] = [master && linkOf(host, master), linkOf(host, link)];
  if (!bridge || !port || mac === bridge.mac || mac === port.mac) return true;
  const [uplink] = uplinksOf(site, host, bridge);
  const isTap = port.type.kind === "ethernet" && port.hasCarrier && !cableOf(site, host.id, link);
  return uplink === undefined || (!isPermanent && (uplink === port || isTap));
}

function uplinksOf(site: Site, host: Host, bridge: Link): readonly Link[] {
  const hasCable = ({ name }: Link): boolean => cableOf(site, host.id, name) !== undefined;
  const isAboveCable = (port: Link): boolean =>
    port.type.kind !== "ethernet" && linksBelow(host.links, port).some(hasCable);
  return portsOfLink(host, bridge.name).filter(
    (port) => port.hasCarrier && (hasCable(port) || isAboveCable(port)),
  );
}

/** What the host's own VLANs cannot show: that a bridge carries no others onwards, and that a bond needs no partner. */
function isDeadEnd(site: Site, host: Host, link: Link): boolean {
  const ports = portsOfLink(host, link.name);
  if (link.type.kind === "bond") {
    const cables = linksBelow(host.links, link).map(({ name }) => cableOf(site, host.id, name));
    return new Set(cables.map((cable) => cable?.outlet)).size <= 1 && !cables[0]?.isDirect;
  }
  if (link.type.kind !== "bridge") return true;
  const hasTunnel = ports.some(({ type }) => type.kind === "vxlan" || type.kind === "other");
  return uplinksOf(site, host, link).length <= (hasTunnel ? 0 : 1);
}
