import { withCaveats } from "#plan/file/index.js";
import { reviewReloads } from "#plan/review/index.js";
import type { ChangeEnds } from "#workspace/index.js";
import type { PlanRequest, PlanResult } from "./plan-request.js";

const WHY =
  "The change reloads config files that contain settings which are not active. That would load them too, and no proof covers them.";

/** Refuses a plan whose reloads would load more than it states. Only the finished plan shows which hosts reload. */
export function stopAtReloads(
  request: PlanRequest,
  { before, after }: ChangeEnds,
  result: PlanResult,
): PlanResult {
  if (result.file === null) return result;
  const { findings, caveats } = reviewReloads(result.file, before, after);
  if (findings.length > 0 && request.overridesChecks !== true)
    return {
      ...result,
      outcome: { kind: "refused", why: WHY, findings, broken: [] },
      caveats: [],
      file: null,
    };
  const overridden = findings.map(({ message }) => ({
    kind: "request" as const,
    message: `${message} The run would load it, and no proof covers that.`,
  }));
  const added = [...overridden, ...caveats];
  if (added.length === 0) return result;
  return { ...result, caveats: [...result.caveats, ...added], file: withCaveats(result.file, added) };
}
