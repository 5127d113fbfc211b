import type { Firewall, Hook, LinkName } from "#model/index.js";
import type { IPv4, Mac } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import type { Header, Tuple } from "./header.js";

/** A packet while a host with rules has it, with what its kernel notes beside it (`struct sk_buff`). It lives within one walk. */
export interface Held {
  readonly host: number;
  readonly state: CompiledHost;
  readonly firewall: Firewall;
  readonly type: Header["type"];
  tuple: Tuple;
  about: Tuple | null;
  /** Length of the IP packet; null where options and payload decide. */
  readonly bytes: number | null;
  mark: number;
  writtenSets: number;
  /** A bit of `CONNECTION_STATE`; `invalid` until conntrack has seen it. */
  tracked: number;
  connection: TrackedConnection | null;
  isReply: boolean;
  hasOwner: boolean;
  /** POSTROUTING sees a tunnel as the link that its outer packet came by; net/ipv4/ip_output.c, ip_output. */
  tunnel: CompiledLink | null;
  /** Of the frame that brought it; null where none did. */
  sourceMac: Mac | "unknown" | null;
  /** An unknown answer of its rules may depend on `sourceMac`. */
  isMacInDoubt: boolean;
  /** Ports of a bridge that hands its frames to the IP hooks. With an incoming one PREROUTING is behind it. */
  incomingPort: LinkName | null;
  outgoingPort: LinkName | null;
  /** PREROUTING, asked by a bridge, gave it another destination. */
  isDiverted: boolean;
}

/** An entry of one host's table of connections. */
export interface TrackedConnection {
  readonly host: number;
  readonly original: Tuple;
  /** What answers look like when they come back: translation is the difference to `original`. */
  reply: Tuple;
  /** Bits of `CONNECTION_STATUS`. */
  status: number;
  mark: number;
  /** Chains of type `nat` are asked once for each side. */
  readonly isBound: { source: boolean; destination: boolean };
  /** The link whose address it was given. */
  masqueradedOn: LinkName | null;
  /** IPVS chose its server. */
  isBalanced: boolean;
  /** It began with a SYN. */
  readonly isHandshake: boolean;
}

/** Where a held packet stands. */
export interface Station {
  readonly family: "ip" | "bridge" | "netdev" | "arp";
  readonly hook: Hook;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
  /** Whom it is handed to, in POSTROUTING. */
  readonly nextHop?: IPv4;
  /** Looks the route of an own packet up again, in OUTPUT; false where there is none. */
  readonly reroute?: () => boolean;
}

/** What rules may change of a packet without ending their chain. */
export interface PacketMarks {
  readonly mark: number;
  readonly connectionMark: number;
  readonly writtenSets: number;
  readonly tracked: number;
}

/** One reading of rules. */
export interface Inspection {
  readonly held: Held;
  readonly station: Station;
  readonly choose: (options: number) => number;
  marks: PacketMarks;
  /** What was last met and not understood. */
  unclear: string;
  /** Something was chosen because it is not known, and not by chance. */
  hasGuessed: boolean;
  hasFailedReversePath: boolean;
}
