import type { Strategy, TemporaryKind } from "#plan/search/index.js";
import type { ChangeToRate } from "./change-to-rate.js";
import type { PhaseGuard, WorkBudget } from "./proof.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** A change between two networks that both passed their checks. */
export interface PlanTask extends Omit<ChangeToRate, "target" | "changes" | "unlike" | "pods"> {
  readonly strategies: readonly Strategy[];
  /** The kinds of temporary setting allowed if no order is safe. Defaults to all. */
  readonly helpers?: readonly TemporaryKind[];
  /** Flows measured on the current network that do not behave as modelled. Defaults to none. */
  readonly measured?: readonly MeasuredFlow[];
  /** For programs that change something outside the model. It gets a phase even if nothing else changes. */
  readonly changesBeside?: boolean;
  readonly guard?: PhaseGuard | undefined;
  /** Shared by all searches for this change. By default, each has its own. */
  readonly budget?: WorkBudget;
  /** Called before each proof with the number of proofs and walks so far. */
  readonly observe?: (proofs: number, walks: number) => void;
}
