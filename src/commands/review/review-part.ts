import type { Failure } from "#model/index.js";
import { countFindings, PLAIN, renderCheckText } from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  EXIT_OF_FAILURE,
  failureIn,
  orFail,
  renderFailure,
} from "#output/terminal/index.js";
import type { FleetSource } from "#workspace/index.js";
import { check } from "../check/check.js";
import { findDoubts } from "../plan/find-doubts.js";
import { type MadePlan, makePlan } from "../plan/make-plan.js";
import type { PlanOptions } from "../plan/plan-options.js";

/** One plan of a review, or the reason why there is none. */
export interface ReviewPart {
  /** The change file; null for the config files. */
  readonly change: string | null;
  /** The exit code that it asks for. */
  readonly code: number;
  readonly made: MadePlan | null;
  /** Why the plan does not pass, as for `plan --strict`. */
  readonly doubts: readonly string[];
  /** What the commands have printed instead of a plan, or beside it. */
  readonly text: string;
}

/** Plans as `plan --strict` does, but prints nothing. */
export async function planPart(options: PlanOptions, context: CommandContext): Promise<ReviewPart> {
  const change = options.change ?? null;
  const printed: string[] = [];
  const quiet: CommandContext = {
    ...context,
    print: async (text) => void printed.push(...text),
    note: (text) => void printed.push(text),
    exitWith: () => undefined,
    style: PLAIN,
    isWatched: false,
  };
  try {
    const made = await makePlan(options, quiet);
    const doubts = made === null ? [] : findDoubts(made.result, options.allowGuarded);
    const code = made === null || doubts.length > 0 ? EXIT.refused : EXIT.done;
    return { change, code, made, doubts, text: printed.join("") };
  } catch (error) {
    return failedPart(change, error);
  }
}

/** The part for input that cannot be used. A bug is thrown again. */
export function failedPart(change: string | null, error: unknown): ReviewPart {
  const failure = failureIn(error);
  if (failure === null) throw error;
  return {
    change,
    code: EXIT_OF_FAILURE[failure.kind],
    made: null,
    doubts: [],
    text: renderFailure(failure),
  };
}

/** If the base cannot be read, the new files are only checked, so that a pull request which repairs them can pass. */
export function checkOnly(target: FleetSource, ofBase: Failure): ReviewPart {
  const result = orFail(check(target));
  const incomplete = result.unchecked.length > 0 ? EXIT.unknown : EXIT.done;
  const text = [
    "The base cannot be read, so no change is planned or proved. Only the new files are checked:\n",
    renderCheckText(result, PLAIN, false),
    renderFailure(ofBase, "In the base"),
  ].join("\n");
  const code = countFindings(result.findings).error > 0 ? EXIT.refused : incomplete;
  return { change: null, code, made: null, doubts: [], text };
}

/** Whether a part passes, and has nothing to apply or to read. */
export function isIdle({ code, made }: ReviewPart): boolean {
  if (code !== EXIT.done || made === null) return false;
  const { result, files, caveats = [], findings = [] } = made.file;
  return result === "nothing-to-do" && files.length + caveats.length + findings.length === 0;
}
