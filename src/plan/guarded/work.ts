import { type Activation, type HostId, ok, type Result } from "#model/index.js";
import type { Caveat, GuardedGap, GuardedStep } from "#plan/file/index.js";
import type { Obstacle } from "./refusals.js";

/** Guarded steps, with what the operator must know about them. */
export interface PlannedWork {
  readonly steps: readonly GuardedStep[];
  readonly caveats: readonly Caveat[];
  readonly gaps: readonly GuardedGap[];
}

/** Work, or the first thing that no step can do. */
export type FoundWork = Result<PlannedWork, Obstacle>;

/** A step that writes no file. */
export function commandStep(
  host: HostId,
  pass: NonNullable<GuardedStep["pass"]>,
  ...activations: Activation[]
): GuardedStep {
  return { host, pass, files: [], activations, checks: [] };
}

/** All the work of some parts, or their first obstacle. */
export function joinWork(parts: readonly FoundWork[]): FoundWork {
  const found = parts.flatMap((part) => (part.ok ? part.value : []));
  return (
    parts.find((part) => !part.ok) ??
    ok({
      steps: found.flatMap(({ steps }) => steps),
      caveats: found.flatMap(({ caveats }) => caveats),
      gaps: found.flatMap(({ gaps }) => gaps),
    })
  );
}
