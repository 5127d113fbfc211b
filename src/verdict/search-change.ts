import { isSymptom } from "#checks/index.js";
import { openFirewalls } from "#edit/firewall/index.js";
import { withoutReplaced } from "#edit/pins/index.js";
import {
  canLeadIn,
  describeUnlistedNics,
  findMeasuredFlows,
  type NetworkEnds,
  named,
  type PlanIntent,
  planIntent,
  prepareChange,
  refused,
} from "#plan/planner/index.js";
import { accountForLines, checkChange, nameDownMembers } from "#plan/review/index.js";
import { findSafeOrder, type SafeOrder, weighPackets, withTriedAdvice } from "#plan/safety/index.js";
import { listLogins, listUses, NAMING_KINDS } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { compareUnderNewRules } from "./new-rules.js";
import { listWaived, type Objected, raise, UNOPPOSED } from "./objection.js";
import { NEW_ERRORS, TO_ORDER, TO_TARGET } from "./objections.js";
import { hasFile, placeEnds, type VerdictRequest } from "./request.js";
import type { CheckedEnds, OrderedChange, SearchedChange } from "./stages.js";

type Search = Omit<OrderedChange, "given" | "checked" | "outcome" | "objections" | "packets">;

/** Checks the target, and searches for a proved way to it. */
export function searchChange(request: VerdictRequest, opened: OpenedChange): SearchedChange {
  const change = prepareChange(opened);
  const { before, given, intent } = change;
  const checked = checkChange(given.before, given.after);
  const { place, openScans } = request.ports;
  const scans = withoutReplaced(change, openScans(before, NAMING_KINDS));
  const uses = [
    ...listUses({ ...change, before: place(before) }, intent, scans),
    ...listLogins(change, intent),
  ];
  const search = { ...change, request, checked, uses, measured: findMeasuredFlows(before) };
  const target = raiseToTarget({ ...given, request, checked });
  const isSearched = hasFile(target.outcome);
  const found = isSearched ? findOrder(search) : weighPackets(target.outcome, search, intent, uses);
  const ordered = {
    ...search,
    ...found,
    outcome: isSearched ? nameDownMembers(found.outcome, change) : found.outcome,
    objections: target.objections,
  };
  const { outcome, objections } = blameUnlistedNics(raise(TO_ORDER, ordered, request), change);
  const underNewRules = outcome.kind === "refused" ? null : compareUnderNewRules(change, intent, uses);
  const lines = accountForLines(before, change.after, outcome);
  return { ...ordered, opened, outcome, objections, underNewRules, lines };
}

/**
 * A NIC that no segment lists counts as unplugged. The errors and losses that follow from that are no fault of the config.
 *
 * @objection `unlisted-nic`: A NIC counts as unplugged. List it in its [segment](fleet.md#segments).
 */
function blameUnlistedNics(raised: Objected, { before, after }: NetworkEnds): Objected {
  const { outcome, objections } = raised;
  const isLoss =
    outcome.kind === "refused" && (outcome.broken.length > 0 || outcome.findings.some(isSymptom));
  const why = isLoss ? describeUnlistedNics(before.snapshot, after.snapshot) : null;
  if (why === null) return raised;
  return {
    outcome: named("unlisted-nic", refused(why)),
    objections: objections.filter(({ row }) => row !== NEW_ERRORS.name),
  };
}

/** The search from a start at which firewalld allows the new traffic too; null if there is none, or if the plan cannot begin with it. */
export function searchWithOpenFirewalls(
  request: VerdictRequest,
  change: OpenedChange,
): SearchedChange | null {
  const opened = openFirewalls(change);
  const whole = opened && searchChange(request, opened);
  return whole !== null && whole.outcome.kind !== "nothing-to-do" && canLeadIn(whole.outcome) ? whole : null;
}

function raiseToTarget(ends: CheckedEnds): Objected {
  const { request, before, after } = ends;
  const raised = raise(TO_TARGET, { ...ends, ...UNOPPOSED }, request);
  const { outcome, objections } = raised;
  if (outcome.kind === "refused") {
    // Testing a fix takes a plan of its own, so that waits until it is known which findings stand.
    const { openScans } = request.ports;
    const findings = withTriedAdvice(outcome.findings, {
      now: before,
      target: after,
      details: ends,
      openScans: (network, kinds) => withoutReplaced(ends, openScans(network, kinds)),
    });
    return { outcome: { ...outcome, findings }, objections };
  }
  if (listWaived(raised).length === 0) return raised;
  // What is waived goes into the plan's digest, so its words must not have the checkout's path.
  return raise(TO_TARGET, { ...ends, ...placeEnds(request, ends), ...UNOPPOSED }, request);
}

/** Whether the same change with other ends passes the checks and has a proved plan. */
export function hasPlan(change: Search, ends: NetworkEnds): boolean {
  const search = { ...change, ...ends, intent: planIntent({ ...change, ...ends }) };
  const checked = checkChange(search.before, search.after);
  const { outcome } = raise([NEW_ERRORS], { ...search, checked, ...UNOPPOSED }, search.request);
  return hasFile(outcome) && findOrder(search).outcome.kind === "proved";
}

/** Searches as the request says, without checking the target. */
export function findOrder(search: Search, invariants?: PlanIntent["invariants"]): SafeOrder {
  const { request, intent: stated, uses, measured } = search;
  const intent = { ...stated, invariants: invariants ?? stated.invariants };
  return findSafeOrder(search, intent, { ...request, uses, measured });
}
