import { expectedBefore } from "../gates/gate.js";
import { awaitHealth } from "../gates/health.js";
import { agreeOnce } from "../gates/measure.js";
import { hostsThat } from "../journal/where-it-stood.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { messages } from "../wording/messages.js";
import type { Trouble } from "./take-back.js";

/** Behind a flush nothing old is left that had to age: what does not work after so long does not wait for more time. */
const PATIENCE_SECONDS = 10;

/** How a way back goes from phase to phase. */
export interface Pace {
  /** Whether each gate on it has opened so far: behind one that did not, the network is looked at and not waited for. */
  opens: boolean;
}

/**
 * Between a phase that was taken back and the one before it: the network has to be as it was between the two on the way there, and members that
 * stood still have to be back before the next ones stop. Bounded: where that does not come, it is noted, and the way back goes on.
 */
export async function paceBack(run: RunContext, number: number, pace: Pace, trouble: Trouble): Promise<void> {
  const isWhole = trouble.failed.size + trouble.silent.size === 0;
  const ill = run.program.strategy === "rolling-stop" && pace.opens ? await awaitHealth(run, "back") : null;
  if (ill === null && hasGoneFurther(run, number)) return;
  const answer = await agreeOnce(run, {
    phase: number - 1,
    cells: expectedBefore(run, number),
    withinSeconds: isWhole && pace.opens && ill === null ? PATIENCE_SECONDS : 0,
    withQuorum: false,
    endsOnAbort: false,
  });
  const what = [...(ill === null ? [] : [ill]), ...(answer.passed ? [] : answer.what)];
  pace.opens &&= what.length === 0;
  const detail = what.length === 0 ? answer.what.join("; ") : messages.backGoesOn(number, what);
  await note(run, `matrix-on-way-back-${number}`, detail);
}

/** A rollback that was interrupted may have reached an earlier phase: then the state between these two is past. */
function hasGoneFurther(run: RunContext, number: number): boolean {
  const earlier = standingOf(run).records.filter(({ phase }) => phase !== null && phase < number);
  return hostsThat(earlier, (words) => words.get("confirm") === "done" && words.has("revert")).length > 0;
}
