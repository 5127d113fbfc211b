import { type Host, type Link, type LinkName, linkOf, linkSysctlKey } from "#model/index.js";
import { formatIp, IPV4 } from "#model/ip/index.js";
import { readBondEnd } from "../layer2/bond-ends.js";
import { PING_BYTES } from "../layer2/domain-graph.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { listPaths, type PortOnWay } from "../layer2/port-paths.js";
import type { CompiledHost } from "../routing/compiled-host.js";
import type { UnknownWay } from "../routing/stop.js";
import { errorAbout } from "../walk/header.js";
import type { Packet, Place } from "../walk/packet.js";
import { note, type Send, stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";

/** Frames may be this much longer than MTU and Ethernet header: room for a VLAN tag, used or not; include/linux/netdevice.h, is_skb_forwardable. */
export const TAG_BYTES = 4;

/**
 * Whether the current packet may leave by a link, intact or fragmented if that is allowed. If not, a local sender gets an error, and a
 * router notifies the source; net/ipv4/ip_output.c and ip_forward.c.
 */
export function fitLink(
  walk: Walk,
  { host, link }: Pick<Egress, "host" | "link">,
  mayFragment = walk.mayFragment,
  mtu = sendingMtu(walk, { host, link }),
): boolean {
  if (walk.measured === null || walk.packetBytes <= mtu || mtu === 0) return true;
  if (!mayFragment) {
    const why = `a packet of ${walk.packetBytes} bytes exceeds the MTU of ${mtu} and must not be fragmented`;
    note(walk, host, { link: link.name, decision: "drop", rule: "MTU", why });
    return false;
  }
  const bytes = longestFragment(mtu, walk.world.traits.fragmentBytes);
  const why = `${walk.packetBytes} bytes are split into fragments of ${bytes}: the MTU is ${mtu}`;
  note(walk, host, { link: link.name, decision: "send", rule: "fragments", why });
  walk.packetBytes = bytes;
  walk.isCut = true;
  return true;
}

/** IPv6 may have a lower MTU than its link, from a setting or a router, until the link's changes; net/ipv6/addrconf.c, addrconf_notify. */
export function sendingMtu(walk: Walk, { host, link: { link } }: Pick<Egress, "host" | "link">): number {
  if (walk.world.family === IPV4) return link.mtu;
  const own = stateOf(walk, host).host.sysctls.get(linkSysctlKey(link.name, "mtu"));
  return own && !walk.world.isResized(host, link.name) ? Math.min(own, link.mtu) : link.mtu;
}

/** The payload of every fragment but the last is a multiple of eight bytes; RFC 791. */
function longestFragment(mtu: number, headers: number): number {
  return headers + Math.floor((mtu - headers) / 8) * 8;
}

/**
 * Whether the current packet's frame is silently dropped as too long, by an ingress or egress bridge port or by the destination link. A
 * frame for the bridge itself is checked only against the port; a tunnelled or VLAN-tagged frame against the lower link.
 */
export function dropsTooLong(walk: Walk, domain: Domain, from: Leg, to: Leg): boolean {
  if (walk.measured === null) return false;
  return listChecking(walk, domain.portsBetween(from, to), to).some(({ host, link }) =>
    isTooLong(walk, host, link),
  );
}

/** The links that check a frame's length: each port that sends it, but of those that receive it only a host's lowest. */
function listChecking(walk: Walk, ports: readonly PortOnWay[], to: Leg): readonly Place[] {
  const places: Place[] = [];
  for (let at = 0; at <= ports.length; at++) {
    const { host, link } = ports[at] ?? to;
    if (ports[at]?.isIncoming === false) places.push({ host, link });
    else if (at === 0 || !ports[at - 1]?.isIncoming)
      places.push({ host, link: receivingLink(stateOf(walk, host), link) });
  }
  return places;
}

/** The outcome is unknown if the frame fits through only some of the cables that bonds may use. */
export function doubtLength(walk: Walk, domain: Domain, from: Leg, to: Leg): UnknownWay | null {
  const ports = walk.measured === null ? [] : domain.portsBetween(from, to);
  const isWide = ({ host, forks }: PortOnWay): boolean =>
    forks === undefined &&
    stateOf(walk, host).host.links.every(({ master, mtu }) => master === null || mtu >= walk.packetBytes);
  // Only ports give a bond a choice.
  if (ports.every(isWide)) return null;
  const isNarrow = (place: Place): boolean => exceededMtu(walk, place) !== null;
  const paths = listPaths(ports).map((path) =>
    listChecking(walk, path, to).map((place) => withSiblings(walk, place)),
  );
  const port = paths.flat(2).find(isNarrow);
  if (port === undefined || paths.every((path) => path.some((choices) => choices.every(isNarrow))))
    return null;
  const name = `\`${port.link}\` on \`${walk.world.hosts[port.host]?.id}\``;
  return { kind: "unknown", why: `the frame exceeds the MTU of ${name}, but a bond may send it another way` };
}

/** A path names one port of each bond, but each port has an MTU of its own. */
function withSiblings(walk: Walk, place: Place): readonly Place[] {
  const { host } = stateOf(walk, place.host);
  const bond = masterOf(host, place.link);
  if (bond?.type.kind !== "bond") return [place];
  return [place, ...readBondEnd(host, bond).ports.map(({ name }) => ({ host: place.host, link: name }))];
}

function masterOf(host: Host, port: LinkName): Link | null {
  const master = linkOf(host, port)?.master;
  return master ? linkOf(host, master) : null;
}

/** The MTU of a link if the current frame is too long for it, or null. */
export function exceededMtu(walk: Walk, { host, link: name }: Place): number | null {
  const link = stateOf(walk, host).linkByName.get(name)?.link;
  if (link === undefined || link.type.kind === "bridge" || link.mtu === 0) return null;
  return walk.packetBytes > link.mtu + TAG_BYTES ? link.mtu : null;
}

/** Whether a link drops the current frame for its length. If so, the trace says it. */
export function isTooLong(walk: Walk, host: number, name: LinkName): boolean {
  const mtu = exceededMtu(walk, { host, link: name });
  if (mtu === null) return false;
  const why = `a frame of ${walk.packetBytes} bytes exceeds the MTU of ${mtu} on \`${name}\` and is dropped silently`;
  note(walk, host, { link: name, decision: "drop", rule: "MTU", why });
  return true;
}

function receivingLink(host: CompiledHost, name: LinkName): LinkName {
  const type = host.linkByName.get(name)?.link.type;
  return type?.kind === "vlan" ? receivingLink(host, type.lower) : name;
}

/**
 * A router reports an oversized packet to its source (ICMP `fragmentation needed`, RFC 1191), which sends shorter ones if the error
 * arrives. The packet itself is lost. The result is `unknown` if the error's arrival is unknown.
 */
export function sayTooLong(
  walk: Walk,
  { host, link }: Egress,
  packet: Packet,
  send: Send,
): "lost" | "unknown" {
  const sending = {
    host,
    source: null,
    destination: packet.source,
    isError: true,
    header: errorAbout("too-long", packet),
  };
  const way = aside(walk, () => send(walk, sending));
  if (way.end === "unknown") return "unknown";
  const mtu = sendingMtu(walk, { host, link });
  const receiver = way.end === "accepted" ? way.at?.host : undefined;
  const isOfRequest = !walk.mayFragment && walk.tunnels.length === 0;
  const isReceived = receiver !== undefined && (!isOfRequest || receiver === walk.measured?.sender);
  if (isReceived && isOfRequest) learnPathMtu(walk, mtu);
  else if (isReceived) walk.tooBig = mtu;
  const name = walk.world.hosts[host]?.id ?? "";
  const source = formatIp(packet.source);
  walk.findings.add(
    isReceived
      ? `\`${name}\` reports a path MTU of ${mtu} to \`${source}\``
      : `\`${name}\` reports a path MTU of ${mtu} to \`${source}\`, but the ${walk.world.traits.words.icmp} message is lost`,
  );
  return "lost";
}

/**
 * An oversized outer packet is reported to the inner packet's sender, if that is this host; net/ipv4/ip_tunnel_core.c,
 * skb_tunnel_check_pmtu.
 */
export function noteTunnelMtu(
  walk: Walk,
  host: number,
  { outerBytes, mtu }: { readonly outerBytes: number; readonly mtu: number },
): void {
  if (walk.measured === null || outerBytes <= mtu) return;
  if (walk.world.family !== IPV4) walk.tooBig = mtu;
  else if (walk.measured.sender === host) learnPathMtu(walk, mtu - (walk.tunnels.at(-1) ?? 0));
}

/**
 * After an outer IPv6 packet was too big, the inner packet's sender may or may not learn of it. Recent kernels lower its path MTU. In
 * Linux 6.1, __ip6_rt_update_pmtu ignores the tunnel's report, which names no destination.
 */
export function passOnTooBig(walk: Walk, overhead: number): void {
  const mtu = (walk.tooBig ?? 0) - overhead;
  walk.tooBig = null;
  if (mtu < walk.world.family.minMtu || walk.chooser.choose(2) === 0) return;
  if (walk.mayFragment) walk.tooBig = mtu;
  else learnPathMtu(walk, mtu);
}

function learnPathMtu(walk: Walk, mtu: number): void {
  walk.pathMtu = Math.min(walk.pathMtu ?? mtu, mtu);
}

const ICMP_BYTES = 8;

/** Walks an ICMP error that quotes the start of the current packet. It is omitted from the explanation. */
export function aside<T>(walk: Walk, send: () => T): T {
  const { hops, packetBytes, mayFragment, carrying, isCut } = walk;
  walk.hops = null;
  walk.isCut = false;
  walk.carrying = "error";
  if (walk.measured !== null)
    walk.packetBytes = Math.min(
      packetBytes + walk.world.family.headerBytes + ICMP_BYTES,
      walk.world.traits.errorBytes,
    );
  walk.mayFragment = true;
  const result = send();
  walk.hops = hops;
  walk.isCut = isCut;
  walk.packetBytes = packetBytes;
  walk.mayFragment = mayFragment;
  walk.carrying = carrying;
  return result;
}

/** Starts a flow's request or its reply. A reply may always be fragmented; net/ipv4/icmp.c, icmp_sk_init. */
export function beginPacket(walk: Walk, kind: "request" | "reply"): void {
  walk.carrying = kind;
  walk.isCut = false;
  walk.packetBytes =
    (kind === "reply" ? walk.measured?.replyBytes : walk.measured?.bytes) ??
    PING_BYTES + walk.world.family.headerBytes - IPV4.headerBytes;
  walk.mayFragment = kind === "reply" || walk.measured?.mayFragment !== false;
}
