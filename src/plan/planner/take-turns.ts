import { cutoverOf, withCutover } from "#model/difference/index.js";
import type { Invariant } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { isWiringHost, type Strategy } from "#plan/search/index.js";
import { findInvariant, indexOwners } from "./invariants.js";
import { type NetworkChange, type PlanOutcome, refused } from "./plan-outcome.js";
import { stageHosts } from "./rate-flows.js";

interface Wishes {
  readonly strategies: readonly Strategy[];
  readonly invariants: readonly Invariant[];
}

/**
 * Orders a change with a cutover on each host that it cuts off. If hosts cannot take turns, it is ordered as it is: a stopped cluster,
 * exempt flows or temporary settings may still allow it.
 */
export function takeTurns(
  change: NetworkChange,
  { strategies, invariants }: Wishes,
  order: (change: NetworkChange) => PlanOutcome,
): PlanOutcome {
  const changes = change.changes.map((each) => (isWiringHost(each.host) ? each : withCutover(each)));
  if (!changes.some(cutoverOf)) return order(change);
  const inTurns = order({ ...change, changes });
  const forbidden = findForbiddenGap(inTurns, { ...change, changes }, invariants);
  // The search for temporary settings rarely avoids such a gap, and takes long, so it has to be asked for.
  if (forbidden !== null && strategies.length > 1) return refused(forbidden);
  if (inTurns.kind === "proved" || inTurns.kind === "refused") return inTurns;
  const plain = order(change);
  if (forbidden !== null || (plain.kind !== "impossible" && plain.kind !== "gave-up")) return plain;
  // The gap is allowed, so the obstacle is the one that the turns met.
  return inTurns.kind === "impossible" && plain.kind === "gave-up"
    ? { ...plain, tried: inTurns.tried }
    : inTurns;
}

function findForbiddenGap(
  outcome: PlanOutcome,
  { before, changes }: NetworkChange,
  invariants: readonly Invariant[],
): string | null {
  const witnesses = "tried" in outcome ? (outcome.tried[0]?.witnesses ?? []) : [];
  for (const { flow, stages } of witnesses) {
    const cut = stages.find(
      ({ host, stage }) => changes.find((each) => each.host === host)?.stages[stage]?.isInCutover,
    );
    const invariant = cut && findInvariant(invariants, flow, indexOwners(stageHosts(before, changes)));
    if (cut && invariant?.expect === "delivered")
      return `\`${cut.host}\` would be cut off for a moment, but an invariant requires the flow from \`${flow.from}\` to \`${formatIPv4(flow.to)}\` at all times (${invariant.why}). Remove the invariant to accept the gap, or pass \`--strategy live\` to search for a temporary second path.`;
  }
  return null;
}
