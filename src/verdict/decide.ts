import { openFirewalls } from "#edit/firewall/index.js";
import { canLeadIn, type NetworkEnds } from "#plan/planner/index.js";
import { findOtherHosts } from "#simulate/boot/index.js";
import { acceptFlows, leadsToHost, listFlowNames } from "./accept-flows.js";
import { coverRest } from "./cover-rest.js";
import { planOtherHosts } from "./plan-other-hosts.js";
import { findAllowed, recordObjections } from "./record-objections.js";
import { hasFile, type PlanResult, type VerdictRequest } from "./request.js";
import { reviewChange } from "./review-change.js";
import { searchChange } from "./search-change.js";
import { stopAtReloads } from "./settle-plan.js";
import type { SearchedChange } from "./stages.js";

/** The verdict on a change between two networks, with its plan if there is one. */
export function decide(request: VerdictRequest, ends: NetworkEnds): PlanResult {
  const flows = listFlowNames(ends, request.accepted ?? []);
  const refusal = findOtherRefusal(flows, request, ends);
  if (refusal !== null) return refusal;
  const result = decideWithout(flows, request, ends);
  // A mistyped name must not take its flow from the gates. What a guarded step loses is not known, so there all names count.
  const needed = flows.filter((name) => findAllowed(result.caveats, name) !== undefined);
  if (!hasFile(result.outcome) || needed.length === flows.length) return result;
  const stricter = decideWithout(needed, request, ends);
  return hasFile(stricter.outcome) ? stricter : result;
}

/** Between hosts, the invariant of a name would also free the way in and the cluster's flows. Their objections must still stand. */
function findOtherRefusal(
  flows: readonly string[],
  request: VerdictRequest,
  ends: NetworkEnds,
): PlanResult | null {
  if (!flows.some((name) => leadsToHost(ends, name))) return null;
  const plain = decideWithout([], request, ends);
  const objections = plain.objections.map((each) =>
    flows.includes(each.name) ? { ...each, waivedBy: "accept" as const } : each,
  );
  const stands = objections.some(({ leadsTo, waivedBy }) => leadsTo === "refused" && waivedBy === undefined);
  return stands ? { ...plain, objections } : null;
}

/** The verdict if these flows need not work. */
function decideWithout(flows: readonly string[], request: VerdictRequest, given: NetworkEnds): PlanResult {
  const ends = acceptFlows(given, flows);
  const others = findOtherHosts(ends.before, ends.after);
  const result = others === null ? planSameHosts(request, ends) : planOtherHosts(request, others);
  return recordObjections(result, request, flows);
}

function planSameHosts(request: VerdictRequest, given: NetworkEnds): PlanResult {
  const ends = request.ports.withQuorums(given);
  const searched = searchOpened(request, ends) ?? searchChange(request, ends);
  const reviewed = reviewChange(searched);
  if (reviewed.outcome.kind === "refused" || reviewed.outcome.kind === "impossible")
    return { ...reviewed, file: null };
  const covered = coverRest(searched, reviewed);
  return stopAtReloads(request, ends, covered);
}

/** The search from a start at which firewalld allows the new traffic too; null if there is none, or if the plan cannot begin with it. */
function searchOpened(request: VerdictRequest, ends: NetworkEnds): SearchedChange | null {
  const opened = openFirewalls(ends);
  const whole = opened && searchChange(request, opened);
  return whole !== null && whole.outcome.kind !== "nothing-to-do" && canLeadIn(whole.outcome) ? whole : null;
}
