import {
  addTo,
  attributeOf,
  cached,
  type Host,
  type Link,
  portsOfLink,
  type Segment,
  vlansOfLink,
} from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";
import { areMismatched, type BondEnd, describeBond, readBondEnd } from "./bond-ends.js";
import type { BondDoubt, DomainGraph, HostStates } from "./domain-graph.js";

/** A bond with its host, and the segment of each of its `ports`. */
interface Placed extends BondEnd {
  readonly index: number;
  readonly host: Host;
  readonly segments: readonly (Segment | undefined)[];
}

/** The bonds that may use each segment. */
type Users = ReadonlyMap<Segment | undefined, readonly Placed[]>;

/**
 * Joins each bond to the place behind one of its ports: a bond never forwards between them. The switch of a segment is taken to suit
 * its bonds. If the outcome depends on a hash or on which port came up first, only frames that would need the bond
 * are unknown. Bridges must be joined already.
 */
export function joinBonds(hosts: HostStates, graph: DomainGraph): void {
  const ends = hosts.flatMap(({ host }, index) =>
    host.links.flatMap((link): readonly Placed[] => {
      if (link.type.kind !== "bond" || !link.isUp || graph.isPlugged(index, link)) return [];
      const end = readBondEnd(host, link);
      return [{ ...end, index, host, segments: end.ports.map(({ name }) => graph.segmentOf(host.id, name)) }];
    }),
  );
  const users = new Map<Segment | undefined, Placed[]>();
  for (const end of ends)
    for (const segment of new Set(end.segments)) if (segment) addTo(users, segment, end);
  const ignored = new Set(ends.flatMap((end) => listIgnored(graph, end)));
  const mirrored = new Map<string, boolean>();
  const uplinks = ends.map((end): Uplink => {
    if (new Set(end.segments).size <= 1)
      return {
        end,
        agreed: end.segments[0] ? end.ports : end.ports.slice(0, 1),
        clash: findClash(end, users),
      };
    const heard = end.ports.filter((_, at) => !ignored.has(end.segments[at]));
    if (end.grouping === "static" && heard.length === 1)
      return { end, agreed: heard, clash: null, ...doubtIgnored(end, heard) };
    const isGroup = end.usesAll && cached(mirrored, cablesOf(end), () => isMirrored(end, users));
    return { end, agreed: negotiate(end, users) ?? (isGroup ? inCableOrder(end) : null), clash: null };
  });
  // Whether separate cables lead to one domain may depend on the bonds between switches.
  uplinks.sort((a, b) => Number(a.agreed === null) - Number(b.agreed === null));
  for (const uplink of uplinks) for (const tag of graph.tags) joinUplink(graph, uplink, tag);
  const split = uplinks.flatMap(({ end, agreed }) => (agreed === null ? end : []));
  for (const tag of graph.tags) leakEchoes(graph, split, tag);
}

interface Uplink {
  readonly end: Placed;
  /** The ports, if the other end treats them alike. Both ends list the same cable first. */
  readonly agreed: readonly Link[] | null;
  readonly clash: string | null;
  readonly doubt?: BondDoubt;
}

/** The cables on which a bond drops all that it receives. */
function listIgnored(graph: DomainGraph, { host, bond, ports }: Placed): Placed["segments"] {
  return portsOfLink(host, bond.name)
    .filter((port) => !ports.includes(port) && vlansOfLink(host, port.name).length === 0)
    .map(({ name }) => graph.segmentOf(host.id, name))
    .filter((segment) => segment?.ports.length === 2);
}

function doubtIgnored(end: Placed, heard: readonly Link[]): Pick<Uplink, "doubt"> {
  const ignored = end.ports.filter((port) => !heard.includes(port));
  const why = `${describe(end)} sends some frames on ${listPorts(ignored)}, which the other end ignores`;
  return attributeOf(end.bond, "bond.mode") === "broadcast" ? {} : { doubt: { frames: "spread", why } };
}

/** A segment with nothing but the ports of two bonds may be a bundle of cables, in an unknown order. */
function findClash(end: Placed, users: Users): string | null {
  const [segment] = end.segments;
  const [one, other, more] = users.get(segment) ?? [];
  if (!segment || !one || !other || more || one.host.id === other.host.id) return null;
  const isBundle = [one, other].every((each) => {
    const count = portsOn(each, segment).length;
    return count > 1 && count * 2 === segment.ports.length;
  });
  if (!isBundle) return null;
  const both = `${describe(one)} and ${describe(other)}`;
  if (areMismatched(one, other)) return `the modes of ${both} do not match`;
  const cables = new Set([one, other].flatMap((each) => findActiveCable(each, segment) ?? []));
  return cables.size > 1
    ? `${both} have chosen different cables, unless there is a switch between them`
    : null;
}

/** The position of the only port that an `active-backup` bond uses, or null. Both ends are taken to list their cables in one order. */
function findActiveCable(end: Placed, segment: Segment): number | null {
  const [active, other] = end.ports;
  const isChosen = attributeOf(end.bond, "bond.mode") === "active-backup" && other === undefined;
  return isChosen && active !== undefined ? portsOn(end, segment).indexOf(active.name) : null;
}

function portsOn({ host, bond }: Placed, { ports }: Segment): readonly Link["name"][] {
  const own = new Set(host.links.flatMap(({ name, master }) => (master === bond.name ? [name] : [])));
  return ports.filter((port) => port.host === host.id && own.has(port.link)).map(({ link }) => link);
}

function describe({ host, bond }: Placed): string {
  return describeBond(host, bond);
}

function listPorts(ports: readonly Link[]): string {
  return quotedAnd(ports.map(({ name }) => name));
}

function cablesOf({ segments }: Placed): string {
  return JSON.stringify(segments.map((segment) => segment?.id).sort());
}

/** Whether only bonds that receive on all of these segments are on any of them, so that it does not matter which one a frame takes. */
function isMirrored(end: Placed, users: Users): boolean {
  const cables = cablesOf(end);
  return end.segments.every((segment) => {
    const alike = (users.get(segment) ?? []).filter((each) => each.usesAll && cablesOf(each) === cables);
    return new Set(alike.map(({ host }) => host.id)).size === segment?.ports.length;
  });
}

/** The ports on which an LACP bond finds its one partner, or null. It prefers them to others; bond_3ad.c, ad_agg_selection_test. */
function negotiate(end: Placed, users: Users): readonly Link[] | null {
  const isPartner = (other: Placed): boolean =>
    other.host.id !== end.host.id &&
    [end, other].every(({ grouping }) => grouping === "lacp") &&
    [end, other].some(({ bond }) => attributeOf(bond, "bond.ad_lacp_active") === "on");
  const partners = end.segments.map((segment) =>
    segment?.ports.length === 2 ? users.get(segment)?.find(isPartner) : undefined,
  );
  if (new Set(partners.flatMap((partner) => (partner ? describe(partner) : []))).size !== 1) return null;
  return inCableOrder(end).filter((port) => partners[end.ports.indexOf(port)] !== undefined);
}

function inCableOrder({ ports, segments }: Placed): readonly Link[] {
  const cableOf = (port: Link): string => segments[ports.indexOf(port)]?.id ?? "";
  return ports.toSorted((a, b) => (cableOf(a) < cableOf(b) ? -1 : 1));
}

function joinUplink(graph: DomainGraph, uplink: Uplink, tag: number): void {
  const { end, agreed, doubt } = uplink;
  const ports = agreed ?? end.ports;
  const inside = graph.plugOf(end.index, end.bond.name, tag);
  const places = ports.flatMap((each) => placeBehind(graph, end, each, tag) ?? []);
  const [[port], [outside, ...others]] = [ports, places];
  if (inside === null || port === undefined || outside === undefined) return;
  // Ports of one segment may still differ in their untagged VLAN.
  const isAgreed = agreed !== null && new Set(places).size <= new Set(end.segments).size;
  const isAlike =
    places.length === ports.length &&
    (isAgreed || new Set(places.map((place) => graph.find(place))).size === 1);
  if (uplink.clash !== null || !isAlike) joinUnlike(graph, uplink, tag);
  else if (isAgreed) graph.join(inside, outside, port, doubt && { doubt });
  else {
    const isMain = port === end.main && attributeOf(end.bond, "bond.mode") === "balance-tlb";
    graph.join(inside, outside, port, {
      forks: others,
      isMain,
      ...(end.usesAll && { doubt: doubtEcho(end) }),
    });
    graph.markGuessed(inside);
  }
}

/** The other ports of a `balance-tlb` bond only send, so it does not matter how their switch port would tag a frame. */
function placeBehind(graph: DomainGraph, end: Placed, port: Link, tag: number): string | null {
  const place = graph.behindPort(end.index, port.name, tag);
  const onlySends = end.main && port !== end.main && attributeOf(end.bond, "bond.mode") === "balance-tlb";
  const isCable = onlySends && graph.segmentOf(end.host.id, port.name)?.ports.length === 2;
  return (isCable && graph.sameOnIngress.get(place)) || place;
}

/** A `balance-tlb` bond receives on its active port alone, but chooses a port to send on by load; bond_alb.c, tlb_choose_channel. */
function joinUnlike(graph: DomainGraph, { end, clash }: Uplink, tag: number): void {
  const why =
    clash ??
    `the cables ${listPorts(end.ports)} of ${describe(end)} lead to ports that differ, and it is unknown which one a frame takes`;
  const inside = graph.plugOf(end.index, end.bond.name, tag);
  if (inside === null) return;
  if (!clash && end.main && attributeOf(end.bond, "bond.mode") === "balance-tlb") {
    graph.join(inside, graph.behindPort(end.index, end.main.name, tag), end.main, {
      doubt: { frames: "sent", why },
    });
    graph.markGuessed(inside);
    return;
  }
  // A bond never forwards between its ports, and its bridge sends nothing back; net/bridge/br_forward.c, should_deliver.
  const entry = attributeOf(end.bond, "bridge_slave.hairpin") === "on" ? {} : { enters: inside };
  // The other ports of `balance-alb` send no ARP but their own host's (bond_alb.c, rlb_arp_xmit), and take no broadcasts (bond_main.c,
  // bond_should_deliver_exact_match).
  for (const { name } of end.ports) {
    const isOther = end.main !== undefined && end.main.name !== name;
    graph.leak(inside, graph.plugOf(end.index, name, tag), why, {
      leaves: inside,
      ...(isOther && { askers: [end.index] }),
    });
    graph.leak(graph.behindPort(end.index, name, tag), inside, why, {
      ...entry,
      ...(isOther && { askers: [] }),
    });
  }
}

/** A switch floods a bond's broadcasts back to its other ports. A bridge above then learns its guests on the uplink, but never itself. */
function doubtEcho(end: Placed): BondDoubt {
  const why = `the switch does not group the ports ${listPorts(end.ports)} of ${describe(end)}, so the bridge above it may misdirect frames`;
  return { frames: "bridged", why };
}

/** A bond that is joined to none of its cables may still hear another bond's echo on one. A dead end stands for that cable. */
function leakEchoes(graph: DomainGraph, ends: readonly Placed[], tag: number): void {
  const insideOf = ({ index, bond }: Placed): string => graph.plugOf(index, bond.name, tag) ?? "";
  const echoes = new Map<string, BondDoubt>();
  for (const { to, doubt } of ends.map(insideOf).flatMap(graph.edgesOf))
    if (doubt?.frames === "bridged") echoes.set(graph.find(to), doubt);
  for (const end of echoes.size === 0 ? [] : ends.filter(insideOf))
    for (const port of end.ports) {
      const root = graph.find(graph.behindPort(end.index, port.name, tag) ?? "");
      const doubt = echoes.get(root);
      if (doubt && root !== graph.find(insideOf(end)))
        graph.join(insideOf(end), `echo ${end.index} ${port.name} ${tag}`, port, { forks: [], doubt });
    }
}
