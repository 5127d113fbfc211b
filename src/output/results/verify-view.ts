import type { HostId } from "#model/index.js";
import type { Verification } from "#monitor/verify/index.js";

/** Measured pairs beside what was expected of them, as they are shown. */
export interface VerifyView extends Verification {
  /** The hosts that were to ask, in the order of the network. */
  readonly senders: readonly HostId[];
}
