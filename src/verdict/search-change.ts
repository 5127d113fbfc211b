import type { NetworkEnds } from "#plan/planner/index.js";
import {
  avoidFailedStarts,
  findMeasuredFlows,
  findPlan,
  findUnforwarded,
  noteSettings,
  type PlanIntent,
  type PlanOutcome,
  planIntent,
} from "#plan/planner/index.js";
import { accountForLines, checkChange, nameDownMembers } from "#plan/review/index.js";
import type { Strategy } from "#plan/search/index.js";
import { forgetLeaving, noteMoves, shareNics } from "#simulate/boot/index.js";
import { raiseAll, raiseFirst } from "./objection.js";
import { TO_ORDER, TO_TARGET } from "./objections.js";
import type { VerdictRequest } from "./request.js";
import type { OrderedChange, SearchedChange } from "./stages.js";

const STRATEGIES: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

type Search = Omit<OrderedChange, "checked" | "outcome">;

/** Checks the target, and searches for a proved way to it. */
export function searchChange(request: VerdictRequest, opened: NetworkEnds): SearchedChange {
  const given = noteMoves(forgetLeaving(shareNics(opened)));
  const checked = checkChange(given.before, given.after);
  const { before, after } = noteSettings(given);
  const search = { request, before, after, checked, measured: findMeasuredFlows(before) };
  const outcome =
    raiseFirst(TO_TARGET, { ...given, request, checked }, request) ??
    raiseAll(TO_ORDER, { ...search, outcome: nameDownMembers(findOrder(search), before) }, request);
  return { ...search, opened, given, outcome, lines: accountForLines(before, after, outcome) };
}

const UNFORWARDED = {
  kind: "refused",
  why: "The new router may not forward everything that the old one does. If it does, list those networks under `routers` in the change file, or under the device's `routes` in the fleet file.",
  findings: [],
} as const;

/** Whether another change passes the checks and has a proved plan. */
export function hasPlan(search: Search): boolean {
  const isAllowed =
    search.request.overridesChecks || checkChange(search.before, search.after).newErrors.length === 0;
  return isAllowed && findOrder(search).kind === "proved";
}

/** Searches without checking the target. */
export function findOrder(
  { request, before, after, measured }: Search,
  invariants: PlanIntent["invariants"] = planIntent(before, after).invariants,
): PlanOutcome {
  const unforwarded = findUnforwarded(before, after, invariants);
  if (unforwarded.length > 0) return { ...UNFORWARDED, broken: unforwarded };
  const planBy = (strategies: readonly Strategy[]): PlanOutcome =>
    findPlan({
      ...planIntent(before, after),
      ...{ invariants, strategies, measured },
      ...{ before: before.snapshot, after: after.snapshot },
      ...(request.helpers === undefined ? {} : { helpers: request.helpers }),
      observe: (proofs, walks) =>
        request.observe?.(`Searching for a safe order: ${proofs} phases tried, ${walks} packets simulated`),
    });
  const { strategy = "auto" } = request;
  const strategies = strategy === "auto" ? STRATEGIES : [strategy];
  return avoidFailedStarts(planBy, strategies, {
    before: before.configurations,
    after: after.configurations,
  });
}
