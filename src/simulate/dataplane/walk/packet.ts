import type { LinkName } from "#model/index.js";
import { type Ip, UNSPECIFIED } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import type { Header } from "./header.js";
import type { Held } from "./held.js";

/** One path of a packet: where it ended, and the hosts on whose link it arrived. */
export interface PacketWay {
  readonly end: "accepted" | "lost" | "loop" | "unknown";
  readonly path: readonly number[];
  /** The host and link that accepted it; the sender itself for an own address. */
  readonly at: Place | null;
  /** The source that its sender gave it. */
  readonly source: Ip;
  readonly isLocal: boolean;
  /** The link by which it left its sender, or null if it never did. */
  readonly out: CompiledLink | null;
  /** As it was accepted, with the mark that it had there. */
  readonly packet?: Packet;
  readonly mark?: number;
  /** The pod behind that link which accepted it. */
  readonly pod?: Ip | undefined;
}

/** The path of a packet that never left. */
export function ended(end: "lost" | "loop" | "unknown"): PacketWay {
  return { end, path: [], at: null, source: UNSPECIFIED, isLocal: false, out: null };
}

/** A link of a host. */
export interface Place {
  readonly host: number;
  readonly link: LinkName;
}

/** Where a packet arrives, with its netfilter state if the host has rules. */
export interface Arrived extends Place {
  readonly held?: Held | null;
}

/** A packet to send; `source` is null if the kernel chooses it. */
export interface Sending {
  readonly host: number;
  readonly source: Ip | null;
  readonly destination: Ip;
  /** An ICMP error: no redirect is sent about it. */
  readonly isError?: boolean;
  /** Missing for a ping. */
  readonly header?: Header;
  readonly mark?: number;
  /** The incoming link of the packet being answered, or a tunnel's lower link. The kernel routes in its VRF. */
  readonly answering?: LinkName | undefined;
  /** The tunnel whose outer packet it is. */
  readonly tunnel?: CompiledLink;
  /** The pod of the host that sends it. */
  readonly pod?: Ip | undefined;
}

/** Hops that a packet with the usual TTL of 64 makes before a router drops it; net/ipv4/ip_forward.c. */
export const MAX_HOPS = 64;

/** A packet in transit. */
export interface Packet {
  readonly source: Ip;
  readonly destination: Ip;
  readonly isError: boolean;
  /** Missing for a ping. */
  readonly header?: Header;
}

/** A packet that a host has handed to its next hop. */
export interface Transfer {
  readonly host: number;
  readonly link: CompiledLink;
  readonly nextHop: Ip;
  readonly packet: Packet;
  /** null if it is not known to reach a host or a pod. */
  readonly receiver: Place | null;
}
