import type { RunProgram } from "#apply/engine/index.js";
import type { Snapshot, StagedHost } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { type Cell, nameOfCell } from "#model/probes/index.js";
import { buildRelation, type Relation } from "#plan/proof/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/**
 * Measures the cells of which nothing is expected yet: those behind firewalls that were not evaluated, and those in `kept`, which the change
 * must leave alone. A cell that works now, and meets the same rules at the end of a phase, has to work there. The others stay open.
 */
export function probeOpenCells(
  states: ReadyPlan["states"],
  program: RunProgram,
  kept: ReadonlySet<string>,
): GateProbe | null {
  const [now] = states;
  const hasFilter = [...now.hosts.values()].some(
    ({ filter, firewall }) => (filter ?? firewall) !== undefined,
  );
  const isKept = (cell: Cell): boolean => kept.has(nameOfCell(cell));
  const baseline = program.baseline.filter((cell) => cell.expected === "any" && (hasFilter || isKept(cell)));
  if (baseline.length === 0) return null;
  const relation = buildRelation(hostsOf(now, now), now.segments);
  return {
    baseline,
    gates: ["start", "phase"],
    expect: ({ phase, cells }, worked) => {
      const state = states[phase];
      const isEvaluated =
        state === undefined || relation === null ? () => false : evaluateIn(relation, now, state);
      return cells.map((cell) =>
        cell.expected === "any" && worked(cell) && (isKept(cell) || isEvaluated(cell))
          ? { ...cell, expected: "delivered" }
          : cell,
      );
    },
  };
}

function evaluateIn(relation: Relation, now: Snapshot, state: Snapshot): (cell: Cell) => boolean {
  const world = buildWorld(hostsOf(now, state), state.segments);
  return ({ from, to }) => {
    const [host, address] = [world.indexOf.get(from), parseIPv4(to)];
    if (host === undefined || address === null) return false;
    const verdicts = relation.judge(world, { host, to: address });
    return verdicts.length === 1 && verdicts[0] === "delivered";
  };
}

/** Hosts keep their current numbers, which the relation compares by. */
function hostsOf(now: Snapshot, state: Snapshot): readonly StagedHost[] {
  return [...now.hosts].map(([id, host]) => ({ id, stages: [state.hosts.get(id) ?? host] }));
}
