import type { BrokenFlow, PlanOutcome } from "#plan/planner/index.js";

/** What speaks against hosts that come or go, or keeps anybody from knowing. */
export type Objection = Extract<PlanOutcome, { readonly kind: "refused" | "unknown" }>;

/** Something is known to be wrong. */
export function refuse(why: string, broken: readonly BrokenFlow[] = []): Objection {
  return { kind: "refused", why, findings: [], broken };
}

/** A person has to decide. */
export function doubt(why: string, flows: readonly BrokenFlow[] = []): Objection {
  return { kind: "unknown", why, flows, tried: [] };
}
