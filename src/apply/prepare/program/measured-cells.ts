import type { RunProgram } from "#apply/engine/index.js";
import { formatIp, isIPv6 } from "#model/ip/index.js";
import { measuredOf } from "#plan/file/index.js";
import { findOtherTreatment, stageHosts } from "#plan/planner/index.js";
import { mapGates, nameOfCell } from "./gates.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The model cannot predict flows that did not behave as modelled when the plan was made, so their cells are left open. */
export function openMeasured(program: RunProgram, { plan }: Pick<ReadyPlan, "plan">): RunProgram {
  const flows = measuredOf(plan).filter(({ size }) => size === undefined);
  if (flows.length === 0) return program;
  const names = new Set(flows.map(({ from, to }) => `${from} ${formatIp(to)}`));
  return mapGates(program, ({ cells }) =>
    cells.map((cell) => (names.has(nameOfCell(cell)) ? { ...cell, expected: "any" } : cell)),
  );
}

/**
 * The cells of those IPv4 flows that worked then and that no host treats differently during the change: if they still work, they must keep
 * working.
 */
export function findKeptFlows({ plan, states, changes }: ReadyPlan): ReadonlySet<string> {
  const working = measuredOf(plan).filter(
    ({ to, size, observed }) => size === undefined && observed === "delivered" && !isIPv6(to),
  );
  if (working.length === 0) return new Set();
  const findOther = findOtherTreatment(stageHosts(states[0], [...changes.values()]));
  const kept = working.filter((flow) => findOther(flow) === null);
  return new Set(kept.map(({ from, to }) => `${from} ${formatIp(to)}`));
}
