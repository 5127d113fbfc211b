import type { Ip } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import type { Held } from "../walk/held.js";

/** A packet about to leave: by which link, to which neighbour, and the source that an ARP request may carry. */
export interface Egress {
  readonly host: number;
  readonly link: CompiledLink;
  readonly nextHop: Ip;
  readonly packetSource: Ip;
  /** The packet's netfilter state, if the host has rules. */
  readonly held?: Held | null;
}
