import { lastingStepsOf } from "./guarded-steps.js";
import type { PlanFile } from "./schema.js";

/** The new digest of each file that a plan writes, by its path in the checkout. */
export function listWritten(plan: PlanFile): ReadonlyMap<string, string | null> {
  const sources = lastingStepsOf(plan).flatMap(({ files }) => files.flatMap(({ source }) => source ?? []));
  return new Map([
    ...sources.map(({ path, sha256 }) => [path, sha256] as const),
    ...plan.files.map(({ path, after }) => [path, after] as const),
  ]);
}
