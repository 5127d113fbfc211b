import type { Firewall, Hook, LinkName } from "#model/index.js";
import type { Ip, Mac } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import type { Header, Tuple } from "./header.js";

/** A packet inside a host that has rules, with the kernel's metadata (`struct sk_buff`). It lives within one walk. */
export interface Held {
  readonly host: number;
  readonly state: CompiledHost;
  readonly firewall: Firewall;
  readonly type: Header["type"];
  tuple: Tuple;
  about: Tuple | null;
  /** Length of the IP packet; null if it depends on options and payload. */
  readonly bytes: number | null;
  mark: number;
  writtenSets: number;
  /** A bit of `CONNECTION_STATE`; `invalid` until conntrack has seen it. */
  tracked: number;
  connection: TrackedConnection | null;
  isReply: boolean;
  hasOwner: boolean;
  /** POSTROUTING sees a tunnel as the incoming link of its outer packet; net/ipv4/ip_output.c, ip_output. */
  tunnel: CompiledLink | null;
  /** The source of the frame that carried it; null if there was none. */
  sourceMac: Mac | "unknown" | null;
  /** An unknown answer of its rules may depend on `sourceMac`. */
  isMacInDoubt: boolean;
  /** Ports of a bridge that passes its frames to the IP hooks. If the incoming one is set, PREROUTING has already run. */
  incomingPort: LinkName | null;
  outgoingPort: LinkName | null;
  /** PREROUTING, called by a bridge, changed its destination. */
  isDiverted: boolean;
}

/** An entry in one host's conntrack table. */
export interface TrackedConnection {
  readonly host: number;
  readonly original: Tuple;
  /** The expected reply tuple. Its difference from `original` is the translation. */
  reply: Tuple;
  /** Bits of `CONNECTION_STATUS`. */
  status: number;
  mark: number;
  /** Chains of type `nat` run once for each side. */
  readonly isBound: { source: boolean; destination: boolean };
  /** The link whose address it was given. */
  masqueradedOn: LinkName | null;
  /** IPVS chose its server. */
  isBalanced: boolean;
  /** It began with a SYN. */
  readonly isHandshake: boolean;
}

/** The position of a held packet. */
export interface Station {
  readonly family: "ip" | "bridge" | "netdev" | "arp";
  readonly hook: Hook;
  readonly incoming: CompiledLink | null;
  readonly outgoing: CompiledLink | null;
  /** The next hop, in POSTROUTING. */
  readonly nextHop?: Ip;
  /** Reroutes a locally generated packet in OUTPUT; false if there is no route. */
  readonly reroute?: () => boolean;
}

/** The packet state that rules may change without ending their chain. */
export interface PacketMarks {
  readonly mark: number;
  readonly connectionMark: number;
  readonly writtenSets: number;
  readonly tracked: number;
}

/** One evaluation of rules. */
export interface Inspection {
  readonly held: Held;
  readonly station: Station;
  readonly choose: (options: number) => number;
  marks: PacketMarks;
  /** The last item that was not understood. */
  unclear: string;
  /** A choice was made because of an unknown, rather than by chance. */
  hasGuessed: boolean;
  hasFailedReversePath: boolean;
}
