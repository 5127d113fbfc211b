import { type Failure, ok, type Result } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { loadPlan } from "#workspace/index.js";

/** Reads a plan file to show it; nothing is proved again. */
export function show(path: string): Result<{ readonly plan: PlanFile; readonly isIntact: boolean }, Failure> {
  const read = loadPlan(path);
  return read.ok ? ok({ plan: read.value.plan, isIntact: read.value.isIntact }) : read;
}
