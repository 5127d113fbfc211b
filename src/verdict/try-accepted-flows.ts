import type { OpenedChange } from "#simulate/boot/index.js";
import { acceptFlows, leadsToHost, listFlowNames } from "./accept-flows.js";
import { findAllowed, recordObjections } from "./record-objections.js";
import { type DecidedChange, hasFile, type VerdictRequest } from "./request.js";

/** Decides a change in which the accepted flows need not work, and records what was waived. Only flows that it loses are given up. */
export function tryAcceptedFlows(
  request: VerdictRequest,
  change: OpenedChange,
  decide: (change: OpenedChange) => DecidedChange,
): DecidedChange {
  const decideWithout = (names: readonly string[]): DecidedChange =>
    recordObjections(decide(acceptFlows(change, names)), request, names);
  const flows = listFlowNames(change, request.accepted ?? []);
  const isBetweenHosts = flows.some((name) => leadsToHost(change, name));
  const refusal = isBetweenHosts ? findOtherRefusal(flows, decideWithout([])) : null;
  if (refusal !== null) return refusal;
  const result = decideWithout(flows);
  // A mistyped name must not take its flow from the gates. What a guarded step loses is not known, so there all names count.
  const needed = flows.filter((name) => findAllowed(result.caveats, name) !== undefined);
  if (!hasFile(result.outcome) || needed.length === flows.length) return result;
  const stricter = decideWithout(needed);
  return hasFile(stricter.outcome) ? stricter : result;
}

/** Between hosts, the invariant of a name would also free the way in and the cluster's flows. Their objections must still stand. */
function findOtherRefusal(flows: readonly string[], plain: DecidedChange): DecidedChange | null {
  const objections = plain.objections.map((each) =>
    flows.includes(each.name) ? { ...each, waivedBy: "accept" as const } : each,
  );
  const stands = objections.some(({ leadsTo, waivedBy }) => leadsTo === "refused" && waivedBy === undefined);
  return stands ? { ...plain, objections } : null;
}
