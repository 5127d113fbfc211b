import { type Precedence, solve, waysToAvoid } from "../phases/constraints.js";
import type { Foresee } from "../phases/plan.js";
import { type StagedChange, wholeStages } from "../phases/staging.js";

type Clauses = readonly (readonly Precedence[])[];

/** A change, and who may say what stands in its way before anything is proved. */
export interface SearchOutlook extends StagedChange {
  /** Missing: the search learns from witnesses alone. */
  readonly foresee?: Foresee | undefined;
}

/** Among fewer hosts one witness after the other is fast enough. */
const MANY_HOSTS = 12;

/** The clauses of all hazards that are foreseen, whoever moves together; none where few hosts have a part in them. */
export function foreseeClauses(outlook: SearchOutlook): Clauses {
  const { changes, segments, demands, foresee } = outlook;
  if (foresee === undefined || changes.length < MANY_HOSTS) return [];
  const movers = new Map(changes.map(({ host, operations }) => [host, operations.length]));
  const hazards = foresee({
    whole: wholeStages(outlook),
    segments,
    demandOf: demands(new Set(movers.keys())),
  });
  if (new Set(hazards.flat().map(({ host }) => host)).size < MANY_HOSTS) return [];
  return hazards.map((ranges) => waysToAvoid(ranges, movers));
}

type Limits = Omit<Parameters<typeof solve>[0], "clauses">;

/**
 * Solves the clauses of witnesses together with the foreseen ones. Those that stand in the way of an order are left out for good, and the proof
 * then finds their witnesses: so `impossible` and `gave-up` never rest on foresight.
 */
export function buildProposer(
  limits: Limits,
  foreseen: Clauses,
): (clauses: Clauses) => ReturnType<typeof solve> {
  let kept = foreseen;
  return (clauses) => {
    const solveWith = (more: Clauses): ReturnType<typeof solve> =>
      solve({ ...limits, clauses: [...clauses, ...more] });
    const all = solveWith(kept);
    if (typeof all !== "string" || kept.length === 0) return all;
    const own = solveWith([]);
    if (typeof own === "string") return own;
    const [sure, open] = [kept.filter(({ length }) => length === 1), kept.filter(({ length }) => length > 1)];
    const quickly = { ...limits, minPhases: limits.maxPhases, maxSteps: MAX_TRIAL_STEPS };
    const canOrder = (more: Clauses): boolean =>
      typeof solve({ ...quickly, clauses: [...clauses, ...more] }) !== "string";
    kept = keepAll([], all === "gave-up" ? sure : [...sure, ...open], canOrder);
    const fewer = solveWith(kept);
    if (typeof fewer !== "string") return fewer;
    kept = [];
    return own;
  };
}

const MAX_TRIAL_STEPS = 2_000;

/** Adds to clauses that have an order each further one that leaves them one; by halves, as most do. */
function keepAll(kept: Clauses, more: Clauses, canOrder: (clauses: Clauses) => boolean): Clauses {
  if (canOrder([...kept, ...more])) return [...kept, ...more];
  if (more.length <= 1) return kept;
  const half = more.length >> 1;
  return keepAll(keepAll(kept, more.slice(0, half), canOrder), more.slice(half), canOrder);
}
