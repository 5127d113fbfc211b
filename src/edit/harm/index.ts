/**
 * What a change does to the programs and leases that depend on a host's interfaces. No simulated packet shows that.
 *
 * For: the refusals and caveats that `edit` and `plan` share.
 * Not for: requests that are invalid or cannot be written (`edit/change-file`), or the verdict (`verdict`).
 * Law: only the two states are read, never the change file.
 */
export { findHarm, findTaggedGuests, HARMED_PROGRAMS, refuseHarm } from "./find-harm.js";
export { findRisks } from "./find-risks.js";
export { harm } from "./messages.js";
