import {
  attributeOf,
  cached,
  isIsolated,
  type Link,
  linkOf,
  portsOfLink,
  vlansOfLink,
} from "#model/index.js";
import { BROADCAST_MAC, type Mac } from "#model/ip/index.js";
import { balancesLoad, type CableFrame, receiveOnBond, sendOnBond } from "./bond-choices.js";
import { bondOf, type CabledLink, type Cabling, isScreened } from "./cabling.js";
import { eitherWay, everyWay, type FrameFate, NO_END, OPAQUE } from "./fate.js";

/** What to ask about one frame. */
interface CableQuestion {
  readonly cabling: Cabling;
  /** What follows when an interface takes it. */
  readonly take: (at: CabledLink) => FrameFate;
  readonly isNarrow?: (at: CabledLink) => boolean;
  /** What earlier frames of the flow have `taught`. */
  readonly taught?: readonly string[] | undefined;
  /** Called with each switch port that learns its source. */
  readonly onLearn?: (port: string, source: Mac) => void;
}

interface Trip extends CableQuestion {
  /** The fates of the copies that have been put on a cable. */
  readonly sent: Map<string, FrameFate>;
}

/**
 * Follows every copy of a frame through NICs, VLANs, bonds and bridges. Unlike a broadcast domain, this tells the two directions and
 * the cables of a bond apart. It costs as much as the frame can reach.
 */
export function followCables(question: CableQuestion, from: CabledLink, frame: CableFrame): FrameFate {
  return send({ ...question, sent: new Map() }, from, frame);
}

function send(trip: Trip, at: CabledLink, frame: CableFrame): FrameFate {
  const { type, isUp, hasCarrier } = at.link;
  if (!isUp || !hasCarrier || type.kind === "dummy") return NO_END;
  if (trip.cabling.isVague(at)) return OPAQUE;
  if (type.kind === "bridge") return crossBridge(trip, at, at.link, frame);
  if (type.kind === "ethernet") return crossSegment(trip, at, frame);
  if (type.kind === "bond")
    return sendOnBond(trip.cabling, at, frame, (port, own) => checkMtu(trip, port, send(trip, port, own)));
  if (type.kind !== "vlan" || frame.tag !== 0) return OPAQUE;
  const lower = linkOf(at.host, type.lower);
  return lower === null ? OPAQUE : send(trip, { ...at, link: lower }, { ...frame, tag: type.id });
}

function crossSegment(trip: Trip, from: CabledLink, frame: CableFrame): FrameFate {
  const nameOf = (at: CabledLink, tag: number): string => `segment ${at.index} ${at.link.name} ${tag}`;
  const key = `${nameOf(from, frame.tag)} ${frame.source} ${frame.destination}`;
  return cached(trip.sent, key, () => {
    // A copy that gets here again before this one has ended is in a loop.
    trip.sent.set(key, OPAQUE);
    trip.onLearn?.(nameOf(from, frame.tag), frame.source);
    const peers = trip.cabling.listPeers(from, frame.tag);
    if (peers === null) return OPAQUE;
    const ways = new Map(
      peers.map(({ at, tag }) => [
        nameOf(at, tag),
        checkMtu(trip, at, receive(trip, at, { ...frame, tag, isForHost: false })),
      ]),
    );
    const isCable = trip.cabling.graph.segmentOf(from.host.id, from.link.name)?.ports.length === 2;
    return isCable
      ? everyWay([...ways.values()])
      : forward(trip, frame, ways.set(nameOf(from, frame.tag), NO_END));
  });
}

/** A VLAN interface gets a frame before a bridge or bond does; net/core/dev.c, __netif_receive_skb_core. */
function receive(trip: Trip, at: CabledLink, given: CableFrame): FrameFate {
  const { host, link } = at;
  if (!link.isUp) return NO_END;
  if (trip.cabling.isVague(at)) return OPAQUE;
  const isOwn = link.type.kind !== "bond" && link.mac === given.destination;
  const frame = isOwn ? { ...given, isForHost: true } : given;
  const vlan = vlansOfLink(host, link.name).find(({ type }) => type.kind === "vlan" && type.id === frame.tag);
  if (vlan !== undefined) return receive(trip, { ...at, link: vlan }, { ...frame, tag: 0 });
  const master = link.master === null ? null : linkOf(host, link.master);
  if (master?.type.kind === "bond")
    return receiveOnBond({ ...at, link: master }, link, frame, (bond, own) => receive(trip, bond, own));
  if (master?.type.kind === "bridge")
    return screen(at, crossBridge(trip, { ...at, link: master }, link, frame));
  if (link.master !== null && master?.type.kind !== "vrf") return OPAQUE;
  return frame.tag === 0 && (frame.isForHost || frame.destination === BROADCAST_MAC) ? trip.take(at) : NO_END;
}

/** net/bridge/br_input.c, br_handle_frame_finish. What the host sends enters through the bridge itself. */
function crossBridge(trip: Trip, at: CabledLink, entry: Link, frame: CableFrame): FrameFate {
  const { host, link: bridge } = at;
  if (!bridge.isUp) return NO_END;
  const ports = portsOfLink(host, bridge.name);
  const isAware = attributeOf(bridge, "bridge.vlan_filtering") === "1";
  if (isAware && [bridge, ...ports].some(({ bridgeVlans }) => !bridgeVlans)) return OPAQUE;
  const vlan = isAware ? frame.tag || (entry.bridgeVlans?.pvid ?? 0) : 0;
  const tagOn = (link: Link): number | null => (isAware ? tagOnEgress(link, vlan) : frame.tag);
  if (tagOn(entry) === null) return NO_END;
  const nameOf = (port: string): string => `bridge ${at.index} ${port} ${vlan}`;
  trip.onLearn?.(nameOf(entry.name), frame.source);
  const lessons = learnsOn(bridge, entry) ? [`${nameOf(bridge.name)} ${frame.source}`] : [];
  const teach = (fate: FrameFate): FrameFate => ({
    ...fate,
    ends: fate.ends.map((end) => ({ ...end, taught: [...lessons, ...end.taught] })),
  });
  const leave = (link: Link): FrameFate => {
    const [port, tag] = [{ ...at, link }, tagOn(link)];
    if (tag === null || !mayForward(entry, link)) return NO_END;
    if (link === bridge) return receive(trip, at, { ...frame, tag });
    return screen(port, checkMtu(trip, port, send(trip, port, { ...frame, tag })));
  };
  if ([bridge, ...ports].some((link) => link.mac === frame.destination && tagOn(link) !== null))
    return entry.name === bridge.name ? OPAQUE : teach(leave(bridge));
  const entries = host.fdb.filter(
    (each) => each.mac === frame.destination && each.master === bridge.name && (each.vlan ?? 0) === vlan,
  );
  if (entries.some(({ isPermanent }) => isPermanent)) return OPAQUE;
  const ways = new Map([bridge, ...ports].map((link) => [nameOf(link.name), leave(link)]));
  const isTaught = trip.taught?.includes(`${nameOf(bridge.name)} ${frame.destination}`);
  const stored = isTaught ? [] : entries.map(({ link }) => ways.get(nameOf(link)) ?? NO_END);
  return teach(eitherWay([forward(trip, frame, ways, isTaught), ...stored]));
}

function learnsOn(bridge: Link, port: Link): boolean {
  return (
    attributeOf(port, "bridge_slave.learning") === "on" && attributeOf(bridge, "bridge.ageing_time") !== "0"
  );
}

/** null if the port is not in the VLAN. */
function tagOnEgress({ bridgeVlans }: Link, vlan: number): number | null {
  if (bridgeVlans?.untagged.includes(vlan)) return 0;
  return bridgeVlans?.tagged.includes(vlan) ? vlan : null;
}

/** net/bridge/br_forward.c, should_deliver. */
function mayForward(entry: Link, exit: Link): boolean {
  if (isIsolated(entry) && isIsolated(exit)) return false;
  return entry.name !== exit.name || attributeOf(exit, "bridge_slave.hairpin") === "on";
}

/** A switch sends a frame to any one port on which it may have learnt the destination. Unless the flow has taught it, it may flood. */
function forward(
  { cabling }: Trip,
  { destination }: CableFrame,
  ways: ReadonlyMap<string, FrameFate>,
  isTaught = false,
): FrameFate {
  const flooded = everyWay([...ways.values()]);
  if (flooded.ends.length === 0 || destination === null || destination === BROADCAST_MAC) return flooded;
  const learnt = cached(cabling.learnt, destination, () => listLearnt(cabling, destination));
  if (learnt === null) return OPAQUE;
  const directed = [...ways].flatMap(([port, fate]) => (learnt.has(port) ? fate : []));
  return eitherWay(isTaught ? directed : [flooded, ...directed]);
}

function listLearnt(cabling: Cabling, mac: Mac): ReadonlySet<string> | null {
  const ports = new Set<string>();
  const onLearn = (port: string, source: Mac): void => {
    if (source === mac) ports.add(port);
  };
  const trip: Trip = { cabling, take: () => NO_END, onLearn, sent: new Map() };
  const fates = (cabling.byMac.get(mac) ?? []).flatMap((at) => {
    const bond = bondOf(at);
    if (bond !== null && !balancesLoad(bond)) return [];
    const tags = bond === null ? [0] : cabling.graph.tags;
    return tags.map((tag) => send(trip, at, { source: mac, destination: null, tag }));
  });
  return everyWay(fates).isOpaque ? null : ports;
}

function checkMtu({ isNarrow }: Trip, at: CabledLink, fate: FrameFate): FrameFate {
  if (fate.ends.length === 0 || !isNarrow?.(at)) return fate;
  return { ...NO_END, narrow: { host: at.index, link: at.link.name } };
}

function screen({ index, host, link }: CabledLink, fate: FrameFate): FrameFate {
  if (!isScreened(host, link)) return fate;
  const ends = fate.ends.map((end) => ({ ...end, screens: [`${index} ${link.name}`, ...end.screens] }));
  return { ...fate, ends };
}
