import type { Ip, Mac } from "#model/ip/index.js";
import type { HostId, LinkName } from "./identifiers.js";

/**
 * An entry that a host may still have cached, although no host teaches it any more. Stages are numbered over the whole change. The host
 * met its teacher in one of its own stages `learntIn` (inclusive) and has forgotten nothing up to its stage `until`.
 */
export interface Recollection {
  readonly host: HostId;
  readonly learntIn: { readonly from: number; readonly to: number };
  readonly until: number;
  readonly of: HostId;
  /** The stage of the teacher at that time. */
  readonly stage: number;
  readonly entry: RememberedEntry;
}

/** What is remembered: the address of a neighbour, or the next hop that a redirect gave for a destination. */
export type RememberedEntry =
  | { readonly kind: "neighbour"; readonly link: LinkName; readonly ip: Ip; readonly mac: Mac }
  | {
      readonly kind: "redirect";
      readonly link: LinkName;
      /** The next hop of the route that it is about. */
      readonly gateway: Ip;
      readonly destination: Ip;
      readonly nextHop: Ip;
    };
