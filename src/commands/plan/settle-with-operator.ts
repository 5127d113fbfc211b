import type { WaivableStop } from "#model/index.js";
import type { DecidedChange } from "#verdict/index.js";
import type { PlanOptions } from "./plan-options.js";

/** What an operator who will see the plan, and be asked about it, can allow beyond the options. */
export interface Attendance {
  /** What only `--guarded` can do is planned that way. */
  readonly offersGuarded?: boolean;
  /** Asks whether to waive all the objections that stand. Missing: only those of `--accept` are waived. */
  readonly mayAccept?: (stops: readonly WaivableStop[]) => Promise<boolean>;
}

/**
 * Plans a change that has no plan again, as guarded or with the names that the operator accepts. Nothing is asked while an objection
 * stands that cannot be waived, and no name is asked about twice.
 */
export async function settleWithOperator(
  first: DecidedChange,
  given: Attendance & Pick<PlanOptions, "accept">,
  planAgain: (more: Pick<PlanOptions, "accept" | "guarded">) => DecidedChange,
): Promise<DecidedChange> {
  const { accept = [], offersGuarded = false, mayAccept } = given;
  const isGuardable = first.file === null && first.isGuardable && offersGuarded;
  const result = isGuardable ? planAgain({ accept, guarded: true }) : first;
  const all = result.objections.filter(({ isWaived }) => isWaived !== true);
  // Guarded steps may cover the rest, once these are out of the way.
  const firm = all.filter(({ leadsTo }) => leadsTo !== "guardable");
  const standing = offersGuarded && firm.length > 0 ? firm : all;
  const isOpen = standing.every(({ name, isWaivable }) => isWaivable && !accept.includes(name));
  if (result.file !== null || standing.length === 0 || !isOpen) return result;
  if ((await mayAccept?.(standing.map(({ name, why }) => ({ names: [name], why })))) !== true) return result;
  const more = { accept: [...accept, ...standing.map(({ name }) => name)] };
  return settleWithOperator(planAgain(more), { ...given, ...more }, planAgain);
}
