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
import { findSafeOrder, type SafeOrder, weighPackets, withTriedAdvice } from "#plan/safety/index.js";
import { listUses } from "#plan/uses/index.js";
import { forgetLeaving, noteMoves, shareNics } from "#simulate/boot/index.js";
import { listWaived, type Objected, raise, UNOPPOSED } from "./objection.js";
import { NEW_ERRORS, TO_ORDER, TO_TARGET } from "./objections.js";
import { hasFile, type VerdictRequest } from "./request.js";
import type { CheckedEnds, OrderedChange, SearchedChange } from "./stages.js";

type Search = Omit<OrderedChange, "checked" | "outcome" | "objections" | "packets">;

/** Checks the target, and searches for a proved way to it. */
export function searchChange(request: VerdictRequest, opened: NetworkEnds): SearchedChange {
  const given = noteMoves(forgetLeaving(shareNics(opened)));
  const checked = checkChange(given.before, given.after);
  const { before, after } = noteSettings(given);
  const { place, openScans } = request.ports;
  const uses = listUses({ before: place(before), after }, planIntent(before, after), openScans(before));
  const search = { request, before, after, checked, uses, measured: findMeasuredFlows(before) };
  const target = raiseToTarget({ ...given, request, checked });
  const isSearched = hasFile(target.outcome);
  const found = isSearched
    ? findOrder(search)
    : weighPackets(target.outcome, search, planIntent(before, after), uses);
  const ordered = {
    ...search,
    ...found,
    outcome: isSearched ? nameDownMembers(found.outcome, before) : found.outcome,
    objections: target.objections,
  };
  const { outcome, objections } = raise(TO_ORDER, ordered, request);
  const loaded = outcome.kind === "refused" ? null : loadChangedRules({ before, after });
  const underNewRules = loaded && withoutDoubts(comparePackets(loaded, planIntent(before, after), uses));
  return {
    ...ordered,
    opened,
    given,
    outcome,
    objections,
    underNewRules,
    lines: accountForLines(before, after, outcome),
  };
}

function raiseToTarget(ends: CheckedEnds): Objected {
  const { request, before, after } = ends;
  const raised = raise(TO_TARGET, { ...ends, ...UNOPPOSED }, request);
  const { outcome, objections } = raised;
  if (outcome.kind === "refused") {
    // Testing a fix takes a plan of its own, so that waits until it is known which findings stand.
    const { openScans } = request.ports;
    const findings = withTriedAdvice(outcome.findings, { now: before, target: after, openScans });
    return { outcome: { ...outcome, findings }, objections };
  }
  if (listWaived(raised).length === 0) return raised;
  // What is waived goes into the plan's digest, so its words must not have the checkout's path.
  const placed = { before: request.ports.place(before), after: request.ports.place(after) };
  return raise(TO_TARGET, { ...ends, ...placed, ...UNOPPOSED }, request);
}

/** Whether another change passes the checks and has a proved plan. */
export function hasPlan(search: Search): boolean {
  const checked = checkChange(search.before, search.after);
  const { outcome } = raise([NEW_ERRORS], { ...search, checked, ...UNOPPOSED }, search.request);
  return hasFile(outcome) && findOrder(search).outcome.kind === "proved";
}

/** Searches as the request says, without checking the target. */
export function findOrder(search: Search, invariants?: PlanIntent["invariants"]): SafeOrder {
  const { request, uses, measured } = search;
  const stated = planIntent(search.before, search.after);
  const intent = { ...stated, invariants: invariants ?? stated.invariants };
  return findSafeOrder(search, intent, { ...request, uses, measured });
}
