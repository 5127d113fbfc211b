import { causesFirst } from "#output/results/index.js";
import { findStrandedService } from "#plan/guarded/index.js";
import {
  avoidFailedStarts,
  type DifferingFlow,
  findMeasuredFlows,
  findPlan,
  findUnforwarded,
  noteSettings,
  type PlanIntent,
  type PlanOutcome,
  planIntent,
} from "#plan/planner/index.js";
import {
  type AccountedLines,
  accountForLines,
  type CheckedChange,
  checkChange,
  describeShrunkTunnel,
  describeSplitNodes,
  findK3sRefusal,
  findLostPodNetwork,
  findNewWireguard,
  findRewiredSwitch,
  findUnknownMac,
  findUnlistedGuests,
  findUnmodelledBackend,
  nameDownMembers,
  refuseForDownHosts,
  refuseOwnedRoutes,
  refuseUnownedHops,
  withTriedAdvice,
} from "#plan/review/index.js";
import type { Strategy } from "#plan/search/index.js";
import { forgetLeaving, noteMoves, shareNics } from "#simulate/boot/index.js";
import type { ChangeEnds } from "#workspace/index.js";
import { findMissedFiles } from "./loose-files.js";
import type { PlanRequest } from "./plan-request.js";

const STRATEGIES: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

/** The search input: a request with its start and target as read, and the measurements of the start. */
interface Search extends ChangeEnds {
  readonly request: PlanRequest;
  readonly measured: readonly DifferingFlow[];
}

/** A change with the result of its search. What the model does not hold has not been considered yet. */
export interface SearchedChange extends Search {
  /** As read. */
  readonly opened: ChangeEnds;
  /** As checked: without the notes on host settings. */
  readonly given: ChangeEnds;
  readonly checked: CheckedChange;
  readonly outcome: PlanOutcome;
  readonly lines: AccountedLines;
}

/** Checks the target, and searches for a proved way to it. */
export function searchChange(request: PlanRequest, opened: ChangeEnds): SearchedChange {
  const given = noteMoves(forgetLeaving(shareNics(opened)));
  const checked = checkChange(given.before, given.after);
  const { before, after } = noteSettings(given);
  const refusal =
    refuseForDownHosts(given.before, given.after, [...findMissedFiles(request, given.before).keys()]) ??
    (request.overridesChecks ? null : findRefusal(checked, given)) ??
    findUnwritable(given) ??
    findUnlistedGuests(given.before, given.after) ??
    findUnknownMac(given.before, given.after);
  const search = { request, before, after, measured: findMeasuredFlows(before) };
  const outcome =
    refusal ??
    refuseOwnedRoutes(refuseUnownedHops(nameDownMembers(findOrder(search), before), checked), before, after);
  return { ...search, opened, given, checked, outcome, lines: accountForLines(before, after, outcome) };
}

function findRefusal({ newErrors }: CheckedChange, { before, after }: ChangeEnds): PlanOutcome | null {
  const why =
    newErrors.length > 0
      ? `The change would introduce errors.${describeShrunkTunnel(newErrors, before, after)}${describeSplitNodes(newErrors, after)}`
      : (findLostPodNetwork(before, after) ??
        findK3sRefusal({ before, after }) ??
        findStrandedService({ before, after }));
  if (why === null) return null;
  const findings = withTriedAdvice(causesFirst(newErrors), { now: before, target: after });
  return { kind: "refused", why, findings, broken: [] };
}

function findUnwritable({ before, after }: ChangeEnds): PlanOutcome | null {
  if (findNewWireguard(before, after) !== null)
    return { kind: "unknown", why: "flannel's WireGuard backend is not modelled.", flows: [], tried: [] };
  const why = findRewiredSwitch(before, after) ?? findUnmodelledBackend(before, after);
  return why === null ? null : { kind: "refused", why, findings: [], broken: [] };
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
