import type { HostId } from "#model/index.js";
import { type Arrow, Schedule } from "./schedule.js";

/** One host's operations, numbered from 1; stage `s` is the state after operation `s`. */
export interface Mover {
  readonly host: HostId;
  readonly operations: number;
  /** The operations from stage `from` to stage `to` share a phase. */
  readonly together?: Omit<HostRange, "host"> | null;
  /** These operations share a phase with the one before them. */
  readonly tied?: readonly number[];
}

/** A host in a stage. */
export interface HostStage {
  readonly host: HostId;
  readonly stage: number;
}

/** A host in any of the stages `from` to `to`, both included. */
export interface HostRange {
  readonly host: HostId;
  readonly from: number;
  readonly to: number;
}

/** `first` must be over before `second` begins: each names an operation of a host. */
export interface Precedence {
  readonly first: HostStage;
  readonly second: HostStage;
}

/**
 * The ways to prevent a set of host stages from coinciding. A host is in stages `s` to `t` from its operation `s` until its operation
 * `t + 1`. Intervals on a line share a point unless two of them are disjoint (Helly), so it is necessary and sufficient that one host
 * leaves its stages in an earlier phase than another enters its own.
 */
export function waysToAvoid(
  ranges: readonly HostRange[],
  movers: ReadonlyMap<HostId, number>,
): readonly Precedence[] {
  const moving = ranges.filter(({ host }) => (movers.get(host) ?? 0) > 0);
  return moving.flatMap((entering) =>
    moving.flatMap((leaving): readonly Precedence[] => {
      const isPossible =
        entering.host !== leaving.host && entering.from > 0 && leaving.to < (movers.get(leaving.host) ?? 0);
      if (!isPossible) return [];
      return [
        {
          first: { host: leaving.host, stage: leaving.to + 1 },
          second: { host: entering.host, stage: entering.from },
        },
      ];
    }),
  );
}

/** The phase (from 0) of each operation of each host. */
export type Layering = ReadonlyMap<HostId, readonly number[]>;

/** With this few clauses to choose from, all are satisfied in list order, which breaks ties between plans with equally many phases. */
const FEW_CLAUSES = 64;

/**
 * Chooses one precedence from each clause so as to minimise the number of phases. Single-option clauses are all applied at once, in
 * linear time, and their longest path is the first phase count tried.
 *
 * @returns `impossible` if no choice works within `maxPhases`; `gave-up` after `maxSteps` choices for the minimum phase count, and as
 * many again for any count.
 */
export function solve(given: {
  readonly movers: readonly Mover[];
  readonly clauses: readonly (readonly Precedence[])[];
  /** A known lower limit. */
  readonly minPhases?: number;
  readonly maxPhases: number;
  readonly maxSteps: number;
}): Layering | "impossible" | "gave-up" {
  const starts = numberOperations(given.movers);
  const movers = new Map(given.movers.map((mover) => [mover.host, mover]));
  // An operation that waits for nothing is in the phase of the one before it, so the first can stand for all.
  const numberOf = ({ host, stage: named }: HostStage): number => {
    const { together: span, tied } = movers.get(host) ?? {};
    const stage = tied?.includes(named) ? named - 1 : named;
    return (starts.get(host) ?? 0) + (span && span.from < stage && stage <= span.to ? span.from : stage - 1);
  };
  const clauses = given.clauses.map((clause) =>
    clause.map(({ first, second }): Arrow => [numberOf(first), numberOf(second)]),
  );
  const counts = given.movers.map(({ operations }) => operations);
  const forced = new Schedule(counts);
  const least = forced.begin(clauses.filter((clause) => clause.length === 1).flat());
  if (least === null || clauses.some((clause) => clause.length === 0)) return "impossible";
  const isInTurn = clauses.length <= FEW_CLAUSES && clauses.some((clause) => clause.length > 1);
  const schedule = isInTurn ? new Schedule(counts) : forced;
  const choices = isInTurn ? clauses : clauses.filter((clause) => clause.length > 1);
  const fewest = Math.max(least, given.minPhases ?? 1);
  const found = deepen({ ...given, schedule, choices, fewest });
  if (found !== "found") return found;
  return new Map(
    given.movers.map(({ host, operations }) => [host, schedule.phasesOf(starts.get(host) ?? 0, operations)]),
  );
}

interface Deepening extends Pick<Choosing, "schedule" | "choices" | "maxPhases"> {
  readonly fewest: number;
  readonly maxSteps: number;
}

/** Adds one phase at a time. If ruling out small counts takes too long, accepts any count. */
function deepen({ fewest, maxSteps, ...choosing }: Deepening): "found" | "impossible" | "gave-up" {
  const effort = { left: maxSteps, wasTooLong: true };
  for (let maxPhases = fewest; effort.wasTooLong && maxPhases <= choosing.maxPhases; maxPhases += 1) {
    effort.wasTooLong = false;
    if (choose({ ...choosing, maxPhases, effort })) return "found";
    if (effort.left > 0) continue;
    choosing.schedule.takeAllBack();
    const isLast = maxPhases === choosing.maxPhases;
    return !isLast && choose({ ...choosing, effort: { ...effort, left: maxSteps } }) ? "found" : "gave-up";
  }
  return "impossible";
}

/** The number of each host's first operation among those of all hosts. */
function numberOperations(movers: readonly Mover[]): ReadonlyMap<HostId, number> {
  const starts = new Map<HostId, number>();
  let next = 0;
  for (const { host, operations } of movers) {
    starts.set(host, next);
    next += operations;
  }
  return starts;
}

interface Choosing {
  readonly schedule: Schedule;
  readonly choices: readonly (readonly Arrow[])[];
  readonly maxPhases: number;
  /** If no option was rejected for its length, more phases do not help. */
  readonly effort: { left: number; wasTooLong: boolean };
}

/** Depth first: satisfies the first unsatisfied clause in each possible way. */
function choose({ schedule, choices, maxPhases, effort }: Choosing): boolean {
  const untried: Arrow[][] = [];
  let isKept = true;
  for (; effort.left > 0; effort.left -= 1) {
    if (isKept) {
      const open = choices.find((clause) => !clause.some((arrow) => schedule.holds(arrow)));
      if (open === undefined) return true;
      untried.push(open.toReversed());
    }
    const arrow = takeNext(untried, schedule);
    if (arrow === null) return false;
    const added = schedule.add(arrow, maxPhases);
    if (added === "too-long") effort.wasTooLong = true;
    isKept = added === "kept";
  }
  return false;
}

/** The next option of the last clause that has one; choices made after that clause are undone. */
function takeNext(untried: Arrow[][], schedule: Schedule): Arrow | null {
  while (untried.at(-1)?.length === 0) {
    untried.pop();
    schedule.takeBack();
  }
  return untried.at(-1)?.pop() ?? null;
}
