import { type HostId, isDevice, roleOf } from "#model/index.js";
import type { Prefix } from "#model/ip/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import type { Freeing } from "#plan/review/index.js";
import { nameOfFlowTo } from "#plan/uses/index.js";
import { listHostsIn } from "./accept-flows.js";
import type { Objection } from "./objection.js";
import type { SearchedChange } from "./stages.js";

const ROW = "broken-flows";

/**
 * The flows that the planner refuses to lose, under the names that they have in a rollback and in the gates. `freeing` has been tried, so
 * these names are all that the proof needs. There are none if the operator's way in or traffic between nodes is among them: a name
 * frees all ports, and may stand in the fleet file for another reason.
 */
export function nameBrokenFlows(
  outcome: PlanOutcome,
  freeing: Freeing | null,
  change: SearchedChange,
): readonly Objection[] {
  if (outcome.kind !== "refused" || outcome.name !== ROW || freeing === null) return [];
  const objections = freeing.invariants.flatMap(({ from, to, why, isOfSample }): readonly Objection[] => {
    if (from.kind !== "host" || to.kind !== "prefix" || isVital(from.host, to.prefix, change)) return [];
    const name = nameOfFlowTo(from.host, to.prefix);
    return [
      { name, leadsTo: "refused", why: isOfSample ? `${why}.` : outcome.why, isWaivable: true, row: ROW },
    ];
  });
  return objections.length === freeing.invariants.length ? objections : [];
}

function isVital(
  from: HostId,
  to: Prefix,
  { before, intent: { operator, clusters } }: SearchedChange,
): boolean {
  return listHostsIn(before, to).some(
    (host) =>
      (from === operator && !isDevice(host)) ||
      clusters.some((cluster) => [from, host.id].every((id) => roleOf(cluster, id) !== null)),
  );
}
