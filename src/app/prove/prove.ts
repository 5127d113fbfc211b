import { type Failure, ok, type Result } from "#model/index.js";
import { type PlanFile, type Reproof, reprovePlan, reproveWayBack } from "#plan-file/index.js";
import { loadPlan } from "#workspace/index.js";

/** A plan file with what became of its proof. */
export interface ProveResult {
  readonly plan: PlanFile;
  readonly reproof: Reproof;
  /** What is not proved of the way back of a proved plan, in words. */
  readonly wayBack: readonly string[];
}

/** Judges a plan file again from nothing but its own text: it need not come from this program. */
export function prove(path: string): Result<ProveResult, Failure> {
  const read = loadPlan(path);
  if (!read.ok) return read;
  const reproof = reprovePlan(read.value);
  const wayBack = reproof.kind === "proved" ? reproveWayBack(read.value) : [];
  return ok({ plan: read.value.plan, reproof, wayBack });
}
