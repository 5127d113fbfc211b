import type { LinkName } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { beginPacket } from "../hops/mtu.js";
import { enterPacket, walkPacket } from "../hops/walk-packet.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { isWayOut } from "../routing/leased-route.js";
import { answerTo, ECHO_REQUEST, firstTo, type Header } from "../walk/header.js";
import type { Packet, PacketWay, Place, Sending, Transfer } from "../walk/packet.js";
import type { Walk } from "../walk/walk.js";
import type { Asking, Verdict } from "./ping.js";

/** A request and its reply, of which either end may be a machine outside the fleet. */
export interface Exchange extends Omit<Asking, "port" | "pod"> {
  readonly port?: Asking["port"] | undefined;
  readonly pod?: Ip | undefined;
  /** The node masquerades its pod, although the model has no rules for that. */
  readonly isMasqueraded?: boolean;
  /** Missing if the kernel chooses it. */
  readonly source?: Ip | undefined;
  /** With `source`: the request comes from outside, and reaches the host on this link. */
  readonly incoming?: LinkName | undefined;
}

/** Where a packet is accepted, or leaves the fleet. */
export interface PacketEnd extends Place {
  readonly packet: Packet;
  readonly pod?: Ip | undefined;
  /** The machine outside the fleet that the host hands it to; null if the host or its pod accepts it. */
  readonly nextHop: Ip | null;
}

/** One exchange, for one combination of choices. */
export interface ExchangeOutcome {
  readonly verdict: Verdict;
  /** As the sender chose it. */
  readonly source: Ip;
  /** null for a packet that got nowhere, or was not sent. */
  readonly request: PacketEnd | null;
  readonly reply: PacketEnd | null;
  /** The hosts that the request reached. */
  readonly path: readonly number[];
  readonly transfers: readonly Transfer[];
}

/**
 * Walks an exchange once. Unlike a flow, it assumes that a neighbour which is no host of the fleet exists, delivers the request, and
 * returns the reply on the same link. The caller decides whether that is the right neighbour.
 */
export function walkExchange(walk: Walk, exchange: Exchange): ExchangeOutcome {
  const { host, to, port, pod, incoming } = exchange;
  const transfers: Transfer[] = [];
  walk.exchange = { transfers, masqueraded: exchange.isMasqueraded ? pod : undefined };
  const header = port === undefined ? ECHO_REQUEST : firstTo(port);
  const sendRequest = (own: Header): Sent => {
    beginPacket(walk, "request");
    return send(walk, { host, source: exchange.source ?? null, destination: to, header: own, pod }, incoming);
  };
  const { way, arrival: request } = sendRequest(header);
  const endWith = (verdict: Verdict, reply: PacketEnd | null = null): ExchangeOutcome => ({
    verdict,
    source: way.source,
    path: way.path,
    request,
    reply,
    transfers,
  });
  if (request === null) return endWith(verdictOf(way, "lost"));
  const { way: back, arrival: reply } = sendReply(walk, request);
  if (reply === null || !isAtSender(reply, exchange)) return endWith(verdictOf(back, "lost-reply"));
  // Connection tracking drops the third packet if it has not seen the second.
  const third = header.type === "syn" && walk.hasMetRules ? sendRequest({ ...header, type: "ack" }) : null;
  return endWith(third?.arrival === null ? verdictOf(third.way, "lost") : "delivered", reply);
}

interface Sent {
  readonly way: PacketWay;
  readonly arrival: PacketEnd | null;
}

function send(walk: Walk, sending: Sending, incoming: LinkName | undefined): Sent {
  const { host, source, destination, header = ECHO_REQUEST } = sending;
  const earlier = walk.exchange?.transfers.at(-1);
  const way =
    incoming === undefined || source === null
      ? walkPacket(walk, sending)
      : enterPacket(walk, { host, link: incoming }, { source, destination, header, isError: false });
  const { at, packet, pod } = way;
  if (at !== null && packet !== undefined)
    return { way, arrival: { host: at.host, link: at.link, packet, pod, nextHop: null } };
  const last = walk.exchange?.transfers.at(-1);
  return { way, arrival: last === undefined || last === earlier ? null : leaveFleet(walk, last) };
}

function leaveFleet(walk: Walk, { host, link, nextHop, packet, receiver }: Transfer): PacketEnd | null {
  const isForOutsider = receiver === null && !packet.isError && !walk.world.owners.has(nextHop);
  return isForOutsider && canSend(link) ? { host, link: link.name, packet, nextHop } : null;
}

/** The carrier does not count: config files show neither the guests of a bridge, nor the cable of a NIC that is on no segment. */
function canSend(out: CompiledLink): boolean {
  const { type, isUp, master } = out.link;
  const isPort = master !== null && out.vrf === null;
  return isWayOut(out) || (isUp && !isPort && type.kind !== "dummy" && type.kind !== "loopback");
}

function sendReply(walk: Walk, { host, link, packet, pod, nextHop }: PacketEnd): Sent {
  beginPacket(walk, "reply");
  const header = answerTo(packet.header ?? ECHO_REQUEST);
  const sending = {
    host,
    source: packet.destination,
    destination: packet.source,
    header,
    pod,
    answering: link,
  };
  return send(walk, sending, nextHop === null ? undefined : link);
}

/** A reply that leaves the fleet may still reach a host, through a router that no file lists. */
function isAtSender(reply: PacketEnd, { host, to, pod, incoming }: Exchange): boolean {
  if (reply.packet.source !== to) return false;
  if (incoming !== undefined) return reply.nextHop !== null;
  if (reply.nextHop !== null) return pod === undefined && reply.nextHop !== reply.packet.destination;
  return reply.host === host && reply.pod === pod;
}

function verdictOf({ end }: PacketWay, ofLoss: Verdict): Verdict {
  return end === "unknown" || end === "loop" ? end : ofLoss;
}
