/**
 * Decides whether a change is proved, guarded, unknown or refused. `objections.ts` lists the reasons against a plan, `caveats.ts` what
 * a plan says besides, and `choose.ts` what the options make of them.
 *
 * For: the order in which objections are raised, and the split into a proved part and guarded steps.
 * Not for: finding the objections (`plan`, `edit`), opening files or wording the verdict.
 * Law: a refusal is final, and `--guarded` never passes one. Only a name waives, and the plan lists what it has waived.
 */

export { acceptFlows } from "./accept-flows.js";
export { decide } from "./decide.js";
export { findMissedFiles } from "./loose-files.js";
export type { Objection } from "./objection.js";
export {
  type DecidedChange,
  hasFile,
  type StoredParts,
  type VerdictOptions,
  type VerdictPorts,
} from "./request.js";
