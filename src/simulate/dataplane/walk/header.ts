import { PROTOCOL } from "#model/filter/index.js";
import type { FlowPort, ServicePort } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** Identifies a flow above IP. A ping uses its identifier as the requester's port, and 0 as the other. */
export interface Ports {
  /** ICMPv6 has the number of ICMP here. */
  readonly protocol: number;
  readonly sourcePort: number;
  readonly destinationPort: number;
}

/** One direction of a connection. */
export interface Tuple extends Ports {
  readonly source: Ip;
  readonly destination: Ip;
}

/** What follows the IP header. */
export interface Header extends Ports {
  readonly type:
    | "echo-request"
    | "echo-reply"
    | "syn"
    | "syn-ack"
    | "ack"
    | "datagram"
    | "too-long"
    | "redirect"
    | "router-advertisement"
    | "neighbour-solicitation"
    | "neighbour-advertisement"
    | "arp";
  /** For an ICMP error: the reply tuple of the quoted packet. */
  readonly about: Tuple | null;
}

/** Represents the ports that the kernel picks from `ip_local_port_range`. */
export const SOURCE_PORT = 45678;

export const ECHO_REQUEST: Header = {
  type: "echo-request",
  protocol: PROTOCOL.icmp,
  sourcePort: SOURCE_PORT,
  destinationPort: 0,
  about: null,
};

/** The first packet to a port. */
export function firstTo({ protocol, number }: FlowPort, sourcePort = SOURCE_PORT): Header {
  return {
    type: protocol === "tcp" ? "syn" : "datagram",
    protocol: PROTOCOL[protocol],
    sourcePort: protocol === "tcp" || protocol === "udp" ? sourcePort : 0,
    destinationPort: number,
    about: null,
  };
}

/** The reply to a first packet. */
export function answerTo({ type, protocol, sourcePort, destinationPort }: Header): Header {
  const other = type === "syn" ? "syn-ack" : type;
  return {
    type: type === "echo-request" ? "echo-reply" : other,
    protocol,
    sourcePort: destinationPort,
    destinationPort: sourcePort,
    about: null,
  };
}

/** An ICMP error that quotes a packet. */
export function errorAbout(
  type: "too-long" | "redirect",
  quoted: { readonly source: Ip; readonly destination: Ip; readonly header?: Header },
): Header {
  const { source, destination, header = ECHO_REQUEST } = quoted;
  return { ...ECHO_REQUEST, type, about: reverse({ ...header, source, destination }) };
}

/** Whether a packet finds an IPv6 neighbour or router. */
export function isDiscovery({ type }: Pick<Header, "type">): boolean {
  return (
    type === "neighbour-solicitation" || type === "neighbour-advertisement" || type === "router-advertisement"
  );
}

/** The other direction. */
export function reverse({ protocol, source, destination, sourcePort, destinationPort }: Tuple): Tuple {
  return {
    protocol,
    source: destination,
    destination: source,
    sourcePort: destinationPort,
    destinationPort: sourcePort,
  };
}

/** Whether all five are equal. */
export function isSameTuple(a: Tuple, b: Tuple): boolean {
  return (
    a.source === b.source &&
    a.destination === b.destination &&
    a.protocol === b.protocol &&
    a.sourcePort === b.sourcePort &&
    a.destinationPort === b.destinationPort
  );
}

/** The port that a packet goes to; null for ICMP. */
export function portOf({ protocol, destinationPort }: Ports): ServicePort | null {
  if (protocol !== PROTOCOL.tcp && protocol !== PROTOCOL.udp) return null;
  return { protocol: protocol === PROTOCOL.tcp ? "tcp" : "udp", number: destinationPort };
}
