import type { Finding } from "#checks/index.js";
import type { PlanOutcome } from "#planning/index.js";
import type { CheckedChange } from "./checked-change.js";

const WAY_OUT =
  "Give the router that address first and run `pointsman init` again, or add the address in the same change. If a router outside the fleet has it, state that under `routers:` of the change file, or as a device in the fleet file.";

/** The next hops that a change with broken flows brings and nobody has: they are to be mended before any flow is given up. */
export function findUnownedHops(outcome: PlanOutcome, { newFindings }: CheckedChange): readonly Finding[] {
  if (outcome.kind !== "refused" || outcome.broken.length === 0) return [];
  return newFindings
    .filter(({ rule, severity }) => rule === "next-hop-unowned" && severity !== "note")
    .map((finding) => ({ ...finding, wayOut: WAY_OUT }));
}
