import type { RunProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { type Cell, nameOfCell } from "#model/probes/index.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/**
 * A broken network need not match the model, and may change by itself. So a fix expects nothing at its start. After each phase, what
 * worked must still work, unless a proved phase ends it. After the last one, what the fix promises must work too.
 */
export function probeFix(
  { plan: { fix } }: ReadyPlan,
  { hosts, baseline, phases }: RunProgram,
): GateProbe | null {
  if (fix === undefined) return null;
  const isSent = ({ from }: Cell): boolean => hosts.includes(from);
  const modelled = new Set(baseline.map(nameOfCell));
  const promised = fix.restores.map(
    ({ from, to }): Cell => ({ from: hostId(from), to, expected: "delivered" }),
  );
  return {
    baseline: baseline.filter(isSent),
    gates: ["start", "phase"],
    expect: ({ phase, cells }, worked) => {
      if (phase === 0) return [];
      const mustWork = (cell: Cell): boolean =>
        modelled.has(nameOfCell(cell))
          ? worked(cell) && (cell.expected !== "lost" || phases[phase - 1]?.isGuarded === true)
          : cell.expected === "delivered";
      const kept = cells.filter(mustWork).map((cell): Cell => ({ ...cell, expected: "delivered" }));
      const all = [...kept, ...(phase === phases.length ? promised : [])].filter(isSent);
      return [...new Map(all.map((cell) => [nameOfCell(cell), cell])).values()];
    },
  };
}
