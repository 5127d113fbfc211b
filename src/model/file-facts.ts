import type { ReservedLease } from "./lease.js";
import type { RouterosNames } from "./routeros-names.js";

/** What files say of a host and no kernel holds. It moves no packet, and no operation changes it. */
export interface FileFacts {
  /** The links whose address a DHCP server of the fleet is known to give; missing where there are none. */
  readonly reserved?: readonly ReservedLease[];
  /** Missing unless it was read from an export of RouterOS. */
  readonly routeros?: RouterosNames;
}
