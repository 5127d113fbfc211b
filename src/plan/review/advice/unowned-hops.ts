import type { Finding } from "#checks/index.js";
import { isLost, type PlanOutcome, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { CheckedChange } from "./checked-change.js";

const FIX =
  "Check the address for a typo. If it is right, add it to the router in this change, or add it first and run `pointsman init` again. If it belongs to a router outside the fleet, list it under `routers:` in the change file, or as a device in the fleet file.";

const LOST_BY_HOP = "The change uses a next hop that no known host has, and breaks flows that may work now.";

/** The unowned next hops that a change with broken flows introduces. They should be fixed before any flow is exempted. */
export function findUnownedHops(outcome: PlanOutcome, checked: CheckedChange): readonly Finding[] {
  return outcome.kind === "refused" && outcome.broken.length > 0 ? findNewHops(checked) : [];
}

/** If a change introduces such a hop and flows are certainly lost afterwards, finding out their current state would not fix it. */
export function refuseUnownedHops(outcome: PlanOutcome, checked: CheckedChange): RefusedOutcome | null {
  if (outcome.kind !== "unknown" || findNewHops(checked).length === 0) return null;
  const broken = outcome.flows.filter(({ after }) => isLost(after));
  return broken.length === 0 ? null : refused(LOST_BY_HOP, broken);
}

function findNewHops({ newFindings }: CheckedChange): readonly Finding[] {
  return newFindings
    .filter(({ rule, severity }) => rule === "next-hop-unowned" && severity !== "note")
    .map((finding) => ({ ...finding, wayOut: FIX }));
}
