import { type Failure, ok, type Result } from "#model/index.js";
import { type PlanFile, parsePlanFile, type Reproof, reprovePlan, reproveWayBack } from "#plan-file/index.js";
import { MAX_SNAPSHOT_BYTES, readNamedFile } from "#workspace/index.js";

/** A plan file with what became of its proof. */
export interface ProveResult {
  readonly plan: PlanFile;
  readonly reproof: Reproof;
  /** What is not proved of the way back of a proved plan, in words. */
  readonly wayBack: readonly string[];
}

/** Judges a plan file again from nothing but its own text: it need not come from this program. */
export function prove(path: string): Result<ProveResult, Failure> {
  const text = readNamedFile(path, "plan file", MAX_SNAPSHOT_BYTES);
  if (!text.ok) return text;
  const read = parsePlanFile(text.value, path);
  if (!read.ok) return read;
  const reproof = reprovePlan(read.value);
  const wayBack = reproof.kind === "proved" ? reproveWayBack(read.value) : [];
  return ok({ plan: read.value.plan, reproof, wayBack });
}

/** Reads a plan file to show it; nothing is proved again. */
export function show(path: string): Result<{ readonly plan: PlanFile; readonly isIntact: boolean }, Failure> {
  const text = readNamedFile(path, "plan file", MAX_SNAPSHOT_BYTES);
  if (!text.ok) return text;
  const read = parsePlanFile(text.value, path);
  return read.ok ? ok({ plan: read.value.plan, isIntact: read.value.isIntact }) : read;
}
