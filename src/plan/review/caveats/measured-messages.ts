import { few } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

/** What a plan makes of a measurement. */
export const say = {
  worksNow: (at: string): string =>
    `What works now was measured at ${at}; what was not measured is as the model has it.`,
  lostNow: (flows: readonly string[]): Caveat => ({
    kind: "measured",
    message: `What was lost when it was measured, though the model does not have it so, does not work now, and is promised nothing: ${few(flows)}.`,
  }),
  partedNow: (cluster: string, flows: readonly string[]): Caveat => ({
    kind: "quorum",
    message: `Members of cluster \`${cluster}\` did not reach each other when it was measured, and these flows are promised nothing: ${few(flows)}.`,
  }),
  unexplained: (flows: readonly string[]): Caveat => ({
    kind: "measured",
    message: `What was measured to work, though the model has no way for it, goes on only because no host treats it otherwise on the way: ${few(flows)}.`,
  }),
  unexplainedFree: (flows: readonly string[]): Caveat => ({
    kind: "measured",
    message: `What was measured to work, though the model has no way for it, and what an invariant lets end, may end with this change: ${few(flows)}.`,
  }),
} as const;
