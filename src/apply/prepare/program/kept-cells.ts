import type { RunProgram } from "#apply/engine/index.js";
import type { Cell, CellReading, Snapshot, StagedHost } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { buildRelation, type Relation } from "#plan/proof/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import { nameDelivered, nameOfCell } from "./measured-cells.js";

const NONE: ReadonlySet<string> = new Set();

/**
 * The cells of which nothing is expected yet because packet filters are on their way that nobody has judged; and those in `kept`, which are
 * known to go on where they work.
 */
export function findOpenCells(
  { baseline }: RunProgram,
  [now]: ReadyStates,
  kept: ReadonlySet<string> = NONE,
): readonly Cell[] {
  const hasFilter = [...now.hosts.values()].some(
    ({ filter, firewall }) => (filter ?? firewall) !== undefined,
  );
  return baseline.filter((cell) => cell.expected === "any" && (hasFilter || kept.has(nameOfCell(cell))));
}

/**
 * What is measured to work before the change, and asks packet filters the same at the end of a phase, has to work there: the gates expect
 * it. What does not work now, or asks something new, stays open.
 */
export function expectKept(
  program: RunProgram,
  states: ReadyStates,
  readings: readonly CellReading[],
  kept: ReadonlySet<string> = NONE,
): RunProgram {
  const works = nameDelivered(readings);
  const [now] = states;
  const relation = buildRelation(hostsOf(now, now), now.segments);
  if (works.size === 0) return program;
  const settle = (cells: readonly Cell[], state: Snapshot | undefined): readonly Cell[] => {
    const isJudged = state === undefined || relation === null ? () => false : judgeIn(relation, now, state);
    const isKept = (cell: Cell): boolean => kept.has(nameOfCell(cell)) || isJudged(cell);
    return cells.map((cell) =>
      cell.expected === "any" && works.has(nameOfCell(cell)) && isKept(cell)
        ? { ...cell, expected: "delivered" }
        : cell,
    );
  };
  return {
    ...program,
    baseline: settle(program.baseline, now),
    phases: program.phases.map((phase) => ({
      ...phase,
      expected: settle(phase.expected, states[phase.number]),
    })),
  };
}

/** The network before the change, and behind each phase. */
type ReadyStates = readonly [Snapshot, ...(readonly Snapshot[])];

function judgeIn(relation: Relation, now: Snapshot, state: Snapshot): (cell: Cell) => boolean {
  const world = buildWorld(hostsOf(now, state), state.segments);
  return ({ from, to }) => {
    const [host, address] = [world.indexOf.get(from), parseIPv4(to)];
    if (host === undefined || address === null) return false;
    const verdicts = relation.judge(world, { host, to: address });
    return verdicts.length === 1 && verdicts[0] === "delivered";
  };
}

/** Hosts have the numbers that they have now: the relation compares by them. */
function hostsOf(now: Snapshot, state: Snapshot): readonly StagedHost[] {
  return [...now.hosts].map(([id, host]) => ({ id, stages: [state.hosts.get(id) ?? host] }));
}
