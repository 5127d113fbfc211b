import { loadChangedRules } from "#edit/firewall/index.js";
import {
  comparePackets,
  findInterruptions,
  guardPhase,
  type PacketComparison,
  refuseLosses,
  withoutDoubts,
} from "#plan/differential/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import {
  avoidFailedStarts,
  findMeasuredFlows,
  findPlan,
  findUnforwarded,
  keepFilters,
  newWorkBudget,
  noteSettings,
  type PhaseGuard,
  type PlanIntent,
  type PlanOutcome,
  planIntent,
  type WorkBudget,
} from "#plan/planner/index.js";
import { accountForLines, checkChange, nameDownMembers } from "#plan/review/index.js";
import type { Strategy } from "#plan/search/index.js";
import { listUses } from "#plan/uses/index.js";
import { forgetLeaving, noteMoves, shareNics } from "#simulate/boot/index.js";
import { raiseAll, raiseFirst } from "./objection.js";
import { TO_ORDER, TO_TARGET } from "./objections.js";
import type { VerdictRequest } from "./request.js";
import type { OrderedChange, SearchedChange } from "./stages.js";

const STRATEGIES: readonly Strategy[] = ["live", "rolling-stop", "full-stop"];

const NO_PACKETS: PacketComparison = { losses: [], watched: [], isComplete: true };

type Search = Omit<OrderedChange, "checked" | "outcome" | "packets">;

/** Checks the target, and searches for a proved way to it. */
export function searchChange(request: VerdictRequest, opened: NetworkEnds): SearchedChange {
  const given = noteMoves(forgetLeaving(shareNics(opened)));
  const checked = checkChange(given.before, given.after);
  const { before, after } = noteSettings(given);
  const { place, openScans } = request.ports;
  const uses = listUses({ before: place(before), after }, planIntent(before, after), openScans(before));
  const search = { request, before, after, checked, uses, measured: findMeasuredFlows(before) };
  const objection = raiseFirst(TO_TARGET, { ...given, request, checked }, request);
  const found =
    objection === null ? findOrder(search) : compareWith(objection, search, planIntent(before, after));
  const ordered = {
    ...search,
    ...found,
    outcome: objection === null ? nameDownMembers(found.outcome, before) : found.outcome,
  };
  const outcome = raiseAll(TO_ORDER, ordered, request);
  const loaded = outcome.kind === "refused" ? null : loadChangedRules({ before, after });
  const underNewRules = loaded && withoutDoubts(comparePackets(loaded, planIntent(before, after), uses));
  return {
    ...ordered,
    opened,
    given,
    outcome,
    underNewRules,
    lines: accountForLines(before, after, outcome),
  };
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
  return isAllowed && findOrder(search).outcome.kind === "proved";
}

type Found = Pick<OrderedChange, "outcome" | "packets">;

/**
 * Searches without checking the target. The classes of packets beyond the planner's flows are tried on the order that it finds. Only if
 * one fails in between is the search repeated with them.
 */
export function findOrder(search: Search, invariants?: PlanIntent["invariants"]): Found {
  const stated = planIntent(search.before, search.after);
  const intent = { ...stated, invariants: invariants ?? stated.invariants, budget: newWorkBudget() };
  const { outcome, packets } = compareWith(planFlows(search, intent), search, intent);
  const interrupted = outcome.kind === "proved" ? findInterruptions(outcome, packets.watched, intent) : [];
  if (outcome.kind !== "proved" || interrupted.length === 0) return { outcome, packets };
  const request = { ...search.request, strategy: outcome.strategy };
  const again = planFlows({ ...search, request }, intent, guardPhase(packets.watched));
  if (again.kind === "proved" && findInterruptions(again, packets.watched, intent).length === 0)
    return { outcome: again, packets };
  return {
    outcome: refuseLosses(interrupted) ?? outcome,
    packets: { ...packets, losses: [...packets.losses, ...interrupted] },
  };
}

/** A certain loss of traffic in use is a refusal, whatever else is unknown. No command changes the firewalls. */
function compareWith(outcome: PlanOutcome, { before, after, uses }: Search, intent: PlanIntent): Found {
  if (outcome.kind === "refused" || outcome.kind === "impossible" || outcome.kind === "nothing-to-do")
    return { outcome, packets: NO_PACKETS };
  const packets = comparePackets(
    { before, after: { ...after, snapshot: keepFilters(before.snapshot, after.snapshot) } },
    intent,
    uses,
  );
  return { outcome: refuseLosses(packets.losses) ?? outcome, packets };
}

function planFlows(
  { request, before, after, measured }: Search,
  intent: PlanIntent & { readonly budget: WorkBudget },
  guard?: PhaseGuard,
): PlanOutcome {
  const unforwarded = findUnforwarded(before, after, intent.invariants);
  if (unforwarded.length > 0) return { ...UNFORWARDED, broken: unforwarded };
  const planBy = (strategies: readonly Strategy[]): PlanOutcome =>
    findPlan({
      ...intent,
      strategies,
      measured,
      guard,
      before: before.snapshot,
      after: after.snapshot,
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
