import {
  ETHER_TYPE,
  type FilterValue,
  PACKET_TYPE,
  type PacketField,
  PROTOCOL,
  TCP_FLAG,
  valueOfIp,
} from "#model/filter/index.js";
import { isPlaceholder } from "#model/index.js";
import { isIPv6, isMulticastIp, LIMITED_BROADCAST } from "#model/ip/index.js";
import { type Header, isDiscovery, type Tuple } from "../walk/header.js";
import type { Held, Inspection } from "../walk/held.js";

/** The value is unknown. */
export const UNKNOWN = Symbol("unknown");

/** A value; null if the packet has no such field. */
export type FieldReading = FilterValue | null | typeof UNKNOWN;

/** Notes what is not known. */
export function unknown(inspection: Inspection, what: string): typeof UNKNOWN {
  inspection.unclear = what;
  return UNKNOWN;
}

/** Reads a field of the current packet for a rule. */
export function readField(inspection: Inspection, field: PacketField): FieldReading {
  return inspection.held.type === "arp" && !OF_FRAME.has(field) ? null : FIELDS[field](inspection);
}

/** What a rule reads as the destination port. For a ping, that is its identifier. */
export function destinationPortOf({ destinationPort, sourcePort }: Tuple): number {
  return destinationPort || sourcePort;
}

const OF_FRAME: ReadonlySet<PacketField> = new Set([
  "ether-type",
  "source-mac",
  "incoming",
  "outgoing",
  "mark",
  "length",
  "written-sets",
]);

type ByType = Readonly<Partial<Record<Header["type"], number>>>;

const FLAGS: ByType = { syn: TCP_FLAG.syn, "syn-ack": TCP_FLAG.syn | TCP_FLAG.ack, ack: TCP_FLAG.ack };
const ICMP_TYPES: ByType = { "echo-request": 8, "echo-reply": 0, "too-long": 3, redirect: 5 };
const ICMP_CODES: ByType = { "echo-request": 0, "echo-reply": 0, "too-long": 4, redirect: 1 };

const ICMPV6_TYPES: ByType = {
  "echo-request": 128,
  "echo-reply": 129,
  "too-long": 2,
  "router-advertisement": 134,
  "neighbour-solicitation": 135,
  "neighbour-advertisement": 136,
  redirect: 137,
};

function icmpTypeOf({ type, tuple }: Held): number | null {
  return (isIPv6(tuple.source) ? ICMPV6_TYPES : ICMP_TYPES)[type] ?? null;
}

function icmpCodeOf({ type, tuple }: Held): number | null {
  return isIPv6(tuple.source) && type in ICMPV6_TYPES ? 0 : (ICMP_CODES[type] ?? null);
}

const FIELDS: Readonly<Record<PacketField, (inspection: Inspection) => FieldReading>> = {
  source: ({ held }) => valueOfIp(held.tuple.source),
  destination: ({ held }) => valueOfIp(held.tuple.destination),
  protocol: ({ held: { tuple } }) =>
    tuple.protocol === PROTOCOL.icmp && isIPv6(tuple.source) ? PROTOCOL.icmpv6 : tuple.protocol,
  // nft's `th` reads the same bytes in ICMP: type and code, then the checksum, represented here by the identifier.
  "source-port": ({ held }) =>
    held.tuple.protocol === PROTOCOL.icmp
      ? (icmpTypeOf(held) ?? 0) * 256 + (icmpCodeOf(held) ?? 0)
      : held.tuple.sourcePort,
  "destination-port": ({ held }) => destinationPortOf(held.tuple),
  "tcp-flags": ({ held }) => FLAGS[held.type] ?? null,
  "icmp-type": ({ held }) => icmpTypeOf(held),
  "icmp-code": ({ held }) => icmpCodeOf(held),
  "ether-type": ({ held }) =>
    held.type === "arp" ? ETHER_TYPE.arp : ETHER_TYPE[isIPv6(held.tuple.source) ? "ip6" : "ip"],
  "hop-limit": (inspection) =>
    isDiscovery(inspection.held) ||
    inspection.held.type === "redirect" ||
    inspection.held.tuple.protocol === PROTOCOL.vrrp
      ? 255
      : unknown(inspection, "the hop limit of this packet is not known"),
  // It is set when a frame is received.
  "packet-type": ({ held: { sourceMac, tuple } }) => {
    if (sourceMac === null) return PACKET_TYPE.host;
    if (tuple.destination === LIMITED_BROADCAST) return PACKET_TYPE.broadcast;
    return PACKET_TYPE[isMulticastIp(tuple.destination) ? "multicast" : "host"];
  },
  length: (inspection) =>
    inspection.held.bytes ?? unknown(inspection, "the length of this packet is not known"),
  mark: ({ marks }) => marks.mark,
  "source-mac": (inspection) => {
    const { sourceMac } = inspection.held;
    if (sourceMac !== "unknown" && !isPlaceholder(sourceMac)) return sourceMac;
    inspection.held.isMacInDoubt = true;
    return unknown(inspection, "the sender's MAC address is not known");
  },
  incoming: ({ station }) => station.incoming?.name ?? "",
  outgoing: ({ station }) => station.outgoing?.name ?? "",
  "incoming-port": ({ held }) => held.incomingPort ?? "",
  "outgoing-port": ({ held }) => held.outgoingPort ?? "",
  "has-owner": ({ held }) => Number(held.hasOwner),
  "is-balanced": ({ held }) => Number(held.connection?.isBalanced === true),
  "written-sets": ({ marks }) => marks.writtenSets,
  state: ({ marks }) => marks.tracked,
  status: ({ held }) => held.connection?.status ?? null,
  direction: ({ held }) => held.connection && Number(held.isReply),
  "connection-mark": ({ held, marks }) => held.connection && marks.connectionMark,
  "original-source": ({ held }) => held.connection && valueOfIp(held.connection.original.source),
  "original-destination": ({ held }) => held.connection && valueOfIp(held.connection.original.destination),
  "original-source-port": ({ held }) => held.connection?.original.sourcePort ?? null,
  "original-destination-port": ({ held }) => held.connection?.original.destinationPort ?? null,
  "reply-source": ({ held }) => held.connection && valueOfIp(held.connection.reply.source),
  "reply-destination": ({ held }) => held.connection && valueOfIp(held.connection.reply.destination),
  "reply-source-port": ({ held }) => held.connection?.reply.sourcePort ?? null,
  "reply-destination-port": ({ held }) => held.connection?.reply.destinationPort ?? null,
};
