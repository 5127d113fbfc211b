import { formatIPv4, type IPv4 } from "#ip/index.js";
import { neighbourKey } from "./compiled-host.js";
import { departPacket } from "./depart.js";
import { type HandedOver, handOver, leavePod } from "./hand-over.js";
import { ECHO_REQUEST } from "./header.js";
import { aside, dropsTooLong, fitLink, noteTunnelMtu, sayTooLong } from "./mtu.js";
import { release } from "./netfilter/hold.js";
import { ended, MAX_HOPS, type Packet, type Place, type Sending, type Way } from "./packet.js";
import { podAt } from "./pods.js";
import { undoMasquerade } from "./question.js";
import { type Received, receivePacket } from "./receive.js";
import { redirect } from "./redirect.js";
import { type Egress, ownLeg } from "./resolve.js";
import { isBroadcastAddress } from "./route-lookup.js";
import { domainOf, note, type Run, stateOf } from "./run.js";
import type { Carried } from "./tunnel.js";

/** Follows one packet from its sender to where it is accepted or ends. */
export function walkPacket(run: Run, sending: Sending): Way {
  if (sending.pod !== undefined) return walkFromPod(run, sending, sending.pod);
  const departure = departPacket(run, sending);
  if (departure.kind === "ended") return departure.way;
  const { egress, packet, source } = departure;
  if (!fitLink(run, egress)) return { ...ended("lost"), source, out: egress.link };
  return follow(run, carryPacket(run, egress, packet), {
    source,
    out: egress.link,
    path: [],
    seen: new Set(),
  });
}

function walkFromPod(run: Run, { host, destination, header = ECHO_REQUEST }: Sending, source: IPv4): Way {
  const pod = podAt(run.world, stateOf(run, host), source);
  if (pod === null) {
    note(run, host, {
      link: null,
      decision: "drop",
      rule: "a pod",
      why: `no link of the host leads to a pod at \`${formatIPv4(source)}\``,
    });
    return ended("lost");
  }
  return follow(run, leavePod(run, host, pod, { source, destination, isError: false, header }), {
    source,
    out: pod.link,
    path: [],
    seen: new Set(),
  });
}

/** Over the segment or tunnel to the next host; `heard` where it went in a broadcast frame and its owner took it. */
export type CarriedPacket = HandedOver | ({ readonly kind: "heard"; readonly packet: Packet } & Place);

/** The second half of a hop. */
export function carryPacket(run: Run, egress: Egress, packet: Packet): CarriedPacket {
  if (isBroadcastHop(run, egress)) return hearBroadcast(run, egress, packet);
  const carried = handOver(run, egress, packet, sendUnderlay);
  if (carried.kind === "unknown")
    note(run, egress.host, {
      link: egress.link.name,
      decision: "unknown",
      rule: "not modelled",
      why: carried.why,
    });
  return carried;
}

/** How a packet set out, and the hops that it has behind it. */
interface Travel extends Pick<Way, "source" | "out"> {
  readonly path: number[];
  readonly seen: Set<string>;
}

function follow(run: Run, first: CarriedPacket, travel: Travel): Way {
  let at: CarriedPacket | Way = first;
  while ("kind" in at) at = advance(run, at, travel);
  return at;
}

/** One host and the hop behind it, unless the packet ends here, or has been here before with nothing learnt since. */
function advance(run: Run, carried: CarriedPacket, { source, out, path, seen }: Travel): CarriedPacket | Way {
  const end = (kind: Way["end"]): Way => ({ end: kind, path, at: null, source, isLocal: false, out });
  if (!("packet" in carried)) return end(carried.kind);
  const place = { host: carried.host, link: carried.link };
  const { packet } = carried;
  const accept = (taken: Packet, mark = 0, pod?: IPv4): Way => ({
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
  const received = receivePacket(run, carried, packet);
  if (received.kind === "end") {
    if (received.end !== "accepted") return end(received.end);
    return received.held === undefined
      ? accept(undone(run, place, packet))
      : accept(release(received.held), received.held.mark);
  }
  const position = `${place.host} ${place.link} ${run.version}`;
  if (seen.has(position)) return end("loop");
  seen.add(position);
  if (path.length < MAX_HOPS) return forward(run, place, packet, received);
  note(run, place.host, {
    link: place.link,
    decision: "drop",
    rule: "TTL",
    why: `the packet made ${MAX_HOPS} hops`,
  });
  return end("lost");
}

/** The packet after filters that nobody knows have turned back what they did to its request. */
function undone(run: Run, { host }: Place, packet: Packet): Packet {
  return run.translations.length === 0
    ? packet
    : { ...packet, destination: undoMasquerade(run, host, packet) };
}

function forward(
  run: Run,
  place: Place,
  arrived: Packet,
  { egress, packet, isRedirecting }: Extract<Received, { readonly kind: "forward" }>,
): CarriedPacket {
  if (!fitLink(run, egress)) {
    const end = sayTooLong(run, egress, { packet: arrived, walk: walkPacket });
    return end === "lost"
      ? { kind: end }
      : { kind: end, why: "it is not known whether the sender hears of the MTU" };
  }
  if (isRedirecting && !packet.isError)
    sendRedirect(run, place, { packet: arrived, gateway: egress.nextHop });
  return carryPacket(run, egress, packet);
}

interface Redirecting {
  readonly packet: Packet;
  readonly gateway: IPv4;
}

/**
 * What is asked on its behalf goes on while the packet itself waits for its neighbour. The redirect's own way is no part of the
 * explanation: it is named among the findings.
 */
function sendRedirect(run: Run, { host }: Place, { packet, gateway }: Redirecting): void {
  const from = run.announcements.length;
  const asked = run.questions.length;
  aside(run, () => redirect(run, { host, packet, gateway }, walkPacket));
  // No packet of the flow depends on it: whether it gets through filters does not matter.
  run.questions.length = asked;
  run.concurrentFrom = from;
}

/** A next hop that is a broadcast address here is never asked for (net/ipv4/arp.c, arp_constructor); a permanent entry comes first. */
function isBroadcastHop(run: Run, { host, link, nextHop }: Egress): boolean {
  const state = stateOf(run, host);
  return isBroadcastAddress(state, nextHop) && !state.neighbours.has(neighbourKey(link.name, nextHop));
}

/** All of the segment hear it, none forwards it (net/ipv4/ip_forward.c), its owner accepts it. */
function hearBroadcast(run: Run, egress: Egress, packet: Packet): CarriedPacket {
  const domain = domainOf(run, egress.host, egress.link.name);
  const own = domain === null ? null : ownLeg(domain, egress.host, egress.link);
  for (const leg of domain?.legs ?? []) {
    if (leg.host === egress.host && leg.link === egress.link.name) continue;
    if (domain !== null && own !== null && dropsTooLong(run, domain, { from: own, to: leg })) continue;
    const received = receivePacket(run, leg, packet);
    if (received.kind === "end" && received.end === "accepted")
      return {
        kind: "heard",
        host: leg.host,
        link: leg.link,
        packet: received.held === undefined ? packet : release(received.held),
      };
  }
  return { kind: "lost" };
}

/** The outer packet of a tunnel is local traffic of both ends: accepted means that it came out at the other end. */
function sendUnderlay(run: Run, from: Sending): Carried {
  const { packetBytes } = run;
  const way = walkPacket(run, from);
  if (way.out !== null) noteTunnelMtu(run, from.host, { outerBytes: packetBytes, mtu: way.out.link.mtu });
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
      why: "the tunnel's own packet cannot be followed",
    };
  return { kind: way.end === "loop" ? "loop" : "lost" };
}
