import type { PlanOutcome, RefusedOutcome, UnknownOutcome } from "#plan/planner/index.js";

/** One reason against a change. `guardable` makes the verdict unknown, unless guarded steps follow the proved part. */
export type Objection<Change> = {
  readonly name: string;
  /** The option `overridesChecks` skips it. */
  readonly isCheck?: true;
} & (
  | { readonly leadsTo: "refused"; readonly find: (change: Change) => RefusedOutcome | null }
  | { readonly leadsTo: "unknown" | "guardable"; readonly find: (change: Change) => UnknownOutcome | null }
);

/** What lets a change pass some objections. */
interface Waivers {
  readonly overridesChecks?: boolean;
  readonly isGuarded?: boolean;
}

/** The outcome of the first objection that a change meets, or null. */
export function raiseFirst<Change>(
  table: readonly Objection<Change>[],
  change: Change,
  waivers: Waivers,
): PlanOutcome | null {
  for (const { find } of table.filter((row) => !isWaived(row, waivers))) {
    const outcome = find(change);
    if (outcome !== null) return outcome;
  }
  return null;
}

/** The outcome after all objections. Each sees what those before it have left, and a refusal is final. */
export function raiseAll<Change extends { readonly outcome: PlanOutcome }>(
  table: readonly Objection<Change>[],
  change: Change,
  waivers: Waivers,
): PlanOutcome {
  let { outcome } = change;
  for (const row of table)
    if (outcome.kind !== "refused" && !isWaived(row, waivers))
      outcome = row.find({ ...change, outcome }) ?? outcome;
  return outcome;
}

function isWaived({ isCheck, leadsTo }: Objection<never>, { overridesChecks, isGuarded }: Waivers): boolean {
  return (isCheck === true && overridesChecks === true) || (leadsTo === "guardable" && isGuarded === true);
}
