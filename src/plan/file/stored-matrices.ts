import { err, isSameList, ok, type Result } from "#model/index.js";
import type { PlanFilePhase } from "./schema.js";

/** A line of an expected matrix. */
interface Line {
  readonly from: string;
  readonly to: string;
  readonly count?: number | undefined;
  readonly during: readonly string[];
  readonly after: readonly string[];
}

/** A phase with its matrix. With `expectedIsDifference`, only the lines that differ from the previous phase are stored. */
interface Expecting {
  readonly expected: readonly Line[];
  readonly expectedIpv6?: readonly Line[];
  readonly expectedIsDifference?: true;
}

/** Plans with fewer phases, or fewer matrix lines in total, store each matrix in full. */
const MANY_PHASES = 24;
const MANY_LINES = 50_000;
/** A short file must not expand to more lines than fit in memory. */
const MOST_LINES = 100_000_000;

/** The lines of a phase's matrices, IPv4 first. */
export function flowsOfPhase<T>({
  expected,
  expectedIpv6,
}: {
  readonly expected: readonly T[];
  readonly expectedIpv6?: readonly T[];
}): readonly T[] {
  return expectedIpv6 === undefined ? expected : [...expected, ...expectedIpv6];
}

/** Whether the proof of a plan covers IPv6. */
export function provesIpv6({ phases }: { readonly phases: readonly Expecting[] }): boolean {
  return phases.some(({ expectedIpv6 }) => expectedIpv6 !== undefined);
}

/** Marks the phases of a long plan whose matrix covers the same flows as the previous one. */
export function markDifferences<T extends Expecting>(phases: readonly T[]): readonly (T & Expecting)[] {
  const lines = phases.reduce(
    (sum, { expected, expectedIpv6 = [] }) => sum + expected.length + expectedIpv6.length,
    0,
  );
  if (phases.length < MANY_PHASES || lines < MANY_LINES) return phases;
  return phases.map((phase, index) => {
    const [last, own] = [phases[index - 1], phase].map((each) => each && flowsOfPhase(each));
    const isAlike = last?.length === own?.length && own?.every((line, at) => isSameFlow(line, last?.[at]));
    return isAlike ? { ...phase, expectedIsDifference: true } : phase;
  });
}

/** The phases in their stored form. */
export function shortenMatrices<T extends Expecting>(phases: readonly T[]): readonly T[] {
  return phases.map((phase, index) => {
    const last = phases[index - 1];
    if (phase.expectedIsDifference !== true || last === undefined) return phase;
    const shorten = (key: "expected" | "expectedIpv6"): readonly Line[] | undefined =>
      phase[key]?.filter((line, at) => !isSameLine(line, last[key]?.[at]));
    return {
      ...phase,
      expected: shorten("expected"),
      ...(phase.expectedIpv6 && { expectedIpv6: shorten("expectedIpv6") }),
    };
  });
}

/** Expands stored phases to their full matrices; unchanged lines share one value. */
export function completeMatrices(stored: readonly PlanFilePhase[]): Result<PlanFilePhase[], string> {
  const phases: PlanFilePhase[] = [];
  let places: ReadonlyMap<string, number> | null = null;
  let lines = 0;
  for (const phase of stored) {
    if (phase.expectedIsDifference !== true) {
      phases.push(phase);
      places = null;
      continue;
    }
    const last = phases.at(-1) ?? { expected: [] };
    const expected = [...flowsOfPhase(last)];
    lines += expected.length;
    if (lines > MOST_LINES) return err(`its matrices have more than ${MOST_LINES} lines`);
    places ??= new Map(expected.map((line, at) => [nameFlow(line), at]));
    for (const line of flowsOfPhase(phase)) {
      const at = places.get(nameFlow(line));
      if (at === undefined)
        return err(`phase ${phases.length + 1} refers to a flow that is missing from the previous phase`);
      expected[at] = line;
    }
    const expectedIpv6 = expected.splice(last.expected.length);
    phases.push({ ...phase, expected, ...(phase.expectedIpv6 && { expectedIpv6 }) });
  }
  return ok(phases);
}

/** A unique key for the flow of a line. */
export function nameFlow({ from, to }: Pick<Line, "from" | "to">): string {
  return `${from} ${to}`;
}

/** Whether two lines have the same flow and the same expectation. */
export function isSameLine(line: Line, other: Line | undefined): boolean {
  if (line === other) return true;
  return (
    other !== undefined &&
    isSameFlow(line, other) &&
    isSameList(line.during, other.during) &&
    isSameList(line.after, other.after)
  );
}

function isSameFlow(line: Line, other: Line | undefined): boolean {
  if (line === other) return true;
  return line.from === other?.from && line.to === other.to && (line.count ?? 1) === (other.count ?? 1);
}
