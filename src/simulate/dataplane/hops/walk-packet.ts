import { formatIp, IPV6, type Ip } from "#model/ip/index.js";
import type { Leg } from "../layer2/leg.js";
import { release } from "../netfilter/hold.js";
import { neighbourKey } from "../routing/compiled-host.js";
import { linkLocalOn, selectIpv6Source } from "../routing/ipv6-source.js";
import { isBroadcastAddress, lookupRoute } from "../routing/route-lookup.js";
import { ECHO_REQUEST } from "../walk/header.js";
import { noteStop } from "../walk/note-stop.js";
import { ended, MAX_HOPS, type Packet, type PacketWay, type Place, type Sending } from "../walk/packet.js";
import { domainOf, note, type Send, stateOf, type Walk } from "../walk/walk.js";
import { departPacket } from "./depart.js";
import type { Egress } from "./egress.js";
import { doubtFrame, doubtSpread, dropsIsolated, dropsSpread } from "./frame.js";
import { type HandedOver, handOver, leavePod, reachHost } from "./hand-over.js";
import { aside, dropsTooLong, fitLink, noteTunnelMtu, sayTooLong, sendingMtu } from "./mtu.js";
import { podAt } from "./pods.js";
import { type Received, receivePacket } from "./receive.js";
import { redirect } from "./redirect.js";
import { ownLeg } from "./resolve-neighbour.js";
import type { Carried } from "./tunnel.js";
import { undoMasquerade } from "./unread-filters.js";

/** Follows one packet from its sender to where it is accepted or ends. */
export function walkPacket(walk: Walk, sending: Sending): PacketWay {
  if (sending.pod !== undefined) return walkFromPod(walk, sending, sending.pod);
  const departure = departPacket(walk, sending);
  if (departure.kind === "ended") return departure.way;
  const { egress, packet, source } = departure;
  if (!fitLink(walk, egress)) return { ...ended("lost"), source, out: egress.link };
  return repeatSmaller(walk, egress, () =>
    follow(walk, carryPacket(walk, egress, packet), source, egress.link),
  );
}

/** The same for a packet that comes from a machine outside the fleet. */
export function enterPacket(walk: Walk, place: Place, packet: Packet): PacketWay {
  const frame = { packet, held: null, sourceMac: "unknown", passes: [] } as const;
  return follow(walk, reachHost(walk, place, frame), packet.source, null);
}

/** IPv6 routers never fragment. A sender that may do so loses one packet for each smaller MTU that is reported to it; RFC 8201. */
function repeatSmaller(walk: Walk, sender: Pick<Egress, "host" | "link">, send: () => PacketWay): PacketWay {
  const explained = walk.hops?.length ?? 0;
  for (;;) {
    const way = send();
    const { tooBig } = walk;
    if (tooBig === null || !walk.mayFragment) return way;
    walk.tooBig = null;
    if (tooBig >= walk.packetBytes) return way;
    if (walk.hops !== null) walk.hops.length = explained;
    fitLink(walk, sender, true, tooBig);
  }
}

function walkFromPod(
  walk: Walk,
  { host, destination, header = ECHO_REQUEST }: Sending,
  source: Ip,
): PacketWay {
  const pod = podAt(walk.world, stateOf(walk, host), source);
  if (pod === null) {
    note(walk, host, {
      link: null,
      decision: "drop",
      rule: "a pod",
      why: `the host has no interface to a pod at \`${formatIp(source)}\``,
    });
    return ended("lost");
  }
  const packet = { source, destination, isError: false, header };
  return repeatSmaller(walk, { host, link: pod.link }, () =>
    follow(walk, leavePod(walk, host, pod, packet), source, pod.link),
  );
}

/** The result of crossing a segment or tunnel; `heard` if the packet was sent in a broadcast frame and its owner accepted it. */
export type CarriedPacket = HandedOver | ({ readonly kind: "heard"; readonly packet: Packet } & Place);

/** The second half of a hop. */
export function carryPacket(walk: Walk, egress: Egress, packet: Packet): CarriedPacket {
  const carried = isBroadcastHop(walk, egress)
    ? receiveBroadcast(walk, egress, packet)
    : handOver(walk, egress, packet, sendUnderlay);
  if (carried.kind === "unknown") noteStop(walk, egress.host, egress.link.name, carried);
  return carried;
}

/** How a packet started, and its hops so far. */
interface Travel extends Pick<PacketWay, "source" | "out"> {
  readonly path: number[];
  readonly seen: Set<string>;
}

function follow(walk: Walk, first: CarriedPacket, source: Ip, out: PacketWay["out"]): PacketWay {
  const travel: Travel = { source, out, path: [], seen: new Set() };
  let at: CarriedPacket | PacketWay = first;
  while ("kind" in at) at = advance(walk, at, travel);
  return at;
}

/** Processes one host and the following hop, unless the packet ends here, or has been here before with nothing learnt since. */
function advance(
  walk: Walk,
  carried: CarriedPacket,
  { source, out, path, seen }: Travel,
): CarriedPacket | PacketWay {
  const end = (kind: PacketWay["end"]): PacketWay => ({
    end: kind,
    path,
    at: null,
    source,
    isLocal: false,
    out,
  });
  if (!("packet" in carried)) return end(carried.kind);
  const place = { host: carried.host, link: carried.link };
  const { packet } = carried;
  const accept = (taken: Packet, mark = 0, pod?: Ip): PacketWay => ({
    end: "accepted",
    path,
    at: place,
    source,
    isLocal: false,
    out,
    packet: taken,
    mark,
    pod,
  });
  if (carried.kind !== "pod" || path.length === 0) path.push(place.host);
  if (carried.kind === "pod") return accept(packet, 0, carried.pod);
  if (carried.kind === "heard") return accept(packet);
  const received = receivePacket(walk, carried, packet);
  if (received.kind === "end") {
    if (received.end !== "accepted") return end(received.end);
    return received.held === undefined
      ? accept(undoMasquerade(walk, place.host, packet))
      : accept(release(received.held), received.held.mark);
  }
  const position = `${place.host} ${place.link} ${walk.version}`;
  if (seen.has(position)) return end("loop");
  seen.add(position);
  if (path.length < MAX_HOPS) return forward(walk, place, packet, received);
  note(walk, place.host, {
    link: place.link,
    decision: "drop",
    rule: walk.world.traits.words.ttl,
    why: `the ${walk.world.traits.words.ttl} expired after ${MAX_HOPS} hops`,
  });
  return end("lost");
}

function forward(
  walk: Walk,
  place: Place,
  arrived: Packet,
  { egress, packet, isRedirecting }: Extract<Received, { readonly kind: "forward" }>,
): CarriedPacket {
  if (!fitLink(walk, egress, walk.mayFragment && walk.world.family !== IPV6)) {
    // No error is sent about an error; RFC 4443, 2.4.
    if (packet.isError) return { kind: "lost" };
    const end = sayTooLong(walk, egress, arrived, answerAt(place));
    return end === "lost"
      ? { kind: end }
      : { kind: end, why: "it is unknown whether the sender learns the path MTU" };
  }
  if (isRedirecting && !packet.isError) sendRedirect(walk, place, arrived, egress.nextHop);
  return carryPacket(walk, egress, packet);
}

/** An error is sent in the VRF of the link on which the offending packet arrived; net/ipv4/icmp.c, icmp_route_lookup. */
function answerAt({ link }: Place): Send {
  return (walk, sending) =>
    walkPacket(walk, { ...sending, source: errorSource(walk, link, sending), answering: link });
}

/** IPv6 takes an address of that link, unless the route has a `src`; icmp6_send and ndisc_send_redirect. null leaves it to the route. */
function errorSource(walk: Walk, link: Place["link"], { host, destination, header }: Sending): Ip | null {
  const state = stateOf(walk, host);
  const incoming = state.linkByName.get(link);
  if (state.family !== IPV6 || incoming === undefined) return null;
  if (header?.type === "redirect") return linkLocalOn(incoming);
  const back = lookupRoute(state, { source: IPV6.unspecified, destination, incoming: null, outgoing: null });
  return back.kind === "found" && back.route.preferredSource !== null
    ? null
    : selectIpv6Source(state, incoming, destination);
}

/**
 * ARP for the redirect runs while the packet itself waits for its neighbour. The redirect's path is omitted from the explanation; the
 * redirect is listed in the findings.
 */
function sendRedirect(walk: Walk, place: Place, packet: Packet, gateway: Ip): void {
  const from = walk.announcements.length;
  const asked = walk.questions.length;
  aside(walk, () => redirect(walk, { host: place.host, packet, gateway }, answerAt(place)));
  // No packet of the flow depends on the redirect, so it does not matter whether firewalls pass it.
  walk.questions.length = asked;
  walk.concurrentFrom = from;
}

/** A next hop that is a broadcast address here is never resolved (net/ipv4/arp.c, arp_constructor); a permanent entry takes precedence. */
function isBroadcastHop(walk: Walk, { host, link, nextHop }: Egress): boolean {
  const state = stateOf(walk, host);
  return isBroadcastAddress(state, nextHop, link) && !state.neighbours.has(neighbourKey(link.name, nextHop));
}

/** All hosts on the segment receive it, none forwards it (net/ipv4/ip_forward.c), and its owner accepts it. */
function receiveBroadcast(walk: Walk, egress: Egress, packet: Packet): CarriedPacket {
  walk.world.onBroadcast?.();
  const domain = domainOf(walk, egress.host, egress.link.name);
  if (domain === null) return { kind: "lost" };
  const own = ownLeg(domain, egress.host, egress.link);
  const between = (from: Leg, to: Leg) => ({ kind: "broadcast", from, to }) as const;
  const isDropped = (leg: Leg): boolean =>
    own !== null &&
    (dropsIsolated(walk, domain, own, leg) ||
      dropsSpread(walk, domain, between(own, leg)) ||
      dropsTooLong(walk, domain, own, leg));
  const others = domain.legs.filter(({ host, link }) => host !== egress.host || link !== egress.link.name);
  for (const leg of others) {
    const doubt = own && (doubtFrame(walk, domain, own, leg) ?? doubtSpread(walk, domain, between(own, leg)));
    if (doubt === null && isDropped(leg)) continue;
    const received = receivePacket(walk, leg, packet);
    if (received.kind === "end" && received.end === "accepted")
      return (
        doubt ?? {
          kind: "heard",
          host: leg.host,
          link: leg.link,
          packet: received.held === undefined ? packet : release(received.held),
        }
      );
  }
  return { kind: "lost" };
}

/** The outer packet of a tunnel is local traffic of both ends: accepted means that it came out at the other end. */
function sendUnderlay(walk: Walk, from: Sending): Carried {
  const { packetBytes } = walk;
  const way = walkPacket(walk, from);
  if (way.out !== null)
    noteTunnelMtu(walk, from.host, {
      outerBytes: packetBytes,
      mtu: sendingMtu(walk, { host: from.host, link: way.out }),
    });
  if (
    way.end === "accepted" &&
    way.at !== null &&
    way.packet !== undefined &&
    !way.isLocal &&
    way.pod === undefined
  ) {
    return { kind: "arrived", host: way.at.host, link: way.at.link, outer: way.packet, mark: way.mark ?? 0 };
  }
  if (way.end === "unknown")
    return {
      kind: "unknown",
      why: "the outer tunnel packet cannot be traced",
    };
  return { kind: way.end === "loop" ? "loop" : "lost" };
}
