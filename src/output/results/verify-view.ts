import type { HostId } from "#model/index.js";
import type { JudgedPair, Outcome } from "#monitor/verify/index.js";

/** Measured pairs beside what was expected of them, as they are shown. */
export interface VerifyView {
  /** The hosts that were to ask, in the order of the network. */
  readonly senders: readonly HostId[];
  readonly pairs: readonly JudgedPair[];
  readonly counts: Readonly<Record<Outcome, number>>;
}
