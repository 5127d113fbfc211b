import type { Ip } from "#model/ip/index.js";
import type { HostId, LinkName } from "../identifiers.js";

/** One host's part in the election of a virtual address by VRRP, as far as it is known. */
export interface VrrpInstance {
  readonly host: HostId;
  /** The interface of its advertisements; null if only addresses are known. */
  readonly link: LinkName | null;
  /** The virtual addresses; empty if only the interface is known. */
  readonly addresses: readonly Ip[];
  /** Where it sends its advertisements: empty for the multicast group, null if that is not known. */
  readonly peers: readonly Ip[] | null;
  /** Their source, if it is stated. */
  readonly sender: Ip | null;
}
