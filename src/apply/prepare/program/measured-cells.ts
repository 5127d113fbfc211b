import type { RunProgram } from "#apply/engine/index.js";
import type { Cell, CellReading } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { measuredOf } from "#plan/file/index.js";
import { findOtherTreatment, stageHosts } from "#plan/planner/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Of flows that did not fare as modelled when the plan was made, the model can expect nothing: their cells are left open. */
export function openMeasured(program: RunProgram, { plan }: Pick<ReadyPlan, "plan">): RunProgram {
  const flows = measuredOf(plan).filter(({ size }) => size === undefined);
  if (flows.length === 0) return program;
  const names = new Set(flows.map(({ from, to }) => `${from} ${formatIPv4(to)}`));
  const open = (cells: readonly Cell[]): readonly Cell[] =>
    cells.map((cell) => (names.has(nameOfCell(cell)) ? { ...cell, expected: "any" } : cell));
  return {
    ...program,
    baseline: open(program.baseline),
    phases: program.phases.map(({ handwork, ...phase }) => ({
      ...phase,
      ...(handwork === undefined ? {} : { handwork: { ...handwork, expected: open(handwork.expected) } }),
      expected: open(phase.expected),
    })),
  };
}

/** The cells of those that worked then and that no host treats otherwise on the way: where they still work, they have to go on. */
export function findKeptFlows({
  plan,
  states,
  changes,
}: Omit<ReadyPlan, "text" | "phases">): ReadonlySet<string> {
  const working = measuredOf(plan).filter(
    ({ size, observed }) => size === undefined && observed === "delivered",
  );
  if (working.length === 0) return new Set();
  const findOther = findOtherTreatment(stageHosts(states[0], [...changes.values()]));
  const kept = working.filter((flow) => findOther(flow) === null);
  return new Set(kept.map(({ from, to }) => `${from} ${formatIPv4(to)}`));
}

/** A cell as both call it. */
export function nameOfCell({ from, to }: Cell): string {
  return `${from} ${to}`;
}

/** The names of the cells that were seen to work. */
export function nameDelivered(readings: readonly CellReading[]): ReadonlySet<string> {
  return new Set(
    readings.flatMap(({ cell, observed }) => (observed === "delivered" ? nameOfCell(cell) : [])),
  );
}
