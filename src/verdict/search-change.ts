import { loadChangedRules } from "#edit/firewall/index.js";
import { comparePackets, withoutDoubts } from "#plan/differential/index.js";
import {
  findMeasuredFlows,
  type NetworkEnds,
  noteSettings,
  type PlanIntent,
  planIntent,
} from "#plan/planner/index.js";
import { accountForLines, checkChange, nameDownMembers } from "#plan/review/index.js";
import { findSafeOrder, type SafeOrder, weighPackets } from "#plan/safety/index.js";
import { listUses } from "#plan/uses/index.js";
import { forgetLeaving, noteMoves, shareNics } from "#simulate/boot/index.js";
import { raiseAll, raiseFirst } from "./objection.js";
import { TO_ORDER, TO_TARGET } from "./objections.js";
import type { VerdictRequest } from "./request.js";
import type { OrderedChange, SearchedChange } from "./stages.js";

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
    objection === null ? findOrder(search) : weighPackets(objection, search, planIntent(before, after), uses);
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

/** Whether another change passes the checks and has a proved plan. */
export function hasPlan(search: Search): boolean {
  const isAllowed =
    search.request.overridesChecks || checkChange(search.before, search.after).newErrors.length === 0;
  return isAllowed && findOrder(search).outcome.kind === "proved";
}

/** Searches as the request says, without checking the target. */
export function findOrder(search: Search, invariants?: PlanIntent["invariants"]): SafeOrder {
  const { request, uses, measured } = search;
  const stated = planIntent(search.before, search.after);
  const intent = { ...stated, invariants: invariants ?? stated.invariants };
  return findSafeOrder(search, intent, { ...request, uses, measured });
}
