import type { RunProgram } from "#apply/engine/index.js";
import {
  type Cell,
  type CellReading,
  findNodes,
  type Host,
  type HostId,
  nodeAddressOf,
  pairNodes,
  portsBetween,
} from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import { clustersOf } from "#plan/file/index.js";
import { isLost } from "#plan/planner/index.js";
import { buildSnapshotWorld, judgeFlow } from "#simulate/dataplane/index.js";
import { nameDelivered, nameOfCell } from "./measured-cells.js";
import type { ReadyPlan } from "./ready-plan.js";

type PortsPlan = Pick<ReadyPlan, "plan" | "states">;

interface Connection {
  readonly from: HostId;
  readonly to: IPv4;
  readonly port: number;
}

/** The connections that a cluster needs, to be measured before the first phase: no model says who listens. */
export function findPortCells(ready: PortsPlan, program: RunProgram): readonly Cell[] {
  return chooseConnections(ready, program).map((connection) => cellOf(connection, "any"));
}

/** Adds those that came about to what each gate expects, unless the plan has them lost there. */
export function expectPorts(
  program: RunProgram,
  ready: PortsPlan,
  readings: readonly CellReading[],
): RunProgram {
  const worked = nameDelivered(readings);
  const kept = chooseConnections(ready, program).filter((connection) =>
    worked.has(nameOfCell(cellOf(connection, "any"))),
  );
  if (kept.length === 0) return program;
  const cellsAt = (phase: number): readonly Cell[] => {
    const world = buildSnapshotWorld(ready.states[phase] ?? ready.states[0]);
    return kept
      .filter(({ from, to, port }) => {
        const { verdicts, routing } = judgeFlow(
          world,
          { host: world.indexOf.get(from) ?? 0, to, port: { protocol: "tcp", number: port } },
          false,
        );
        return ![...verdicts, routing ?? "unknown"].some((verdict) => isLost([verdict]));
      })
      .map((connection) => cellOf(connection, "delivered"));
  };
  return {
    ...program,
    phases: program.phases.map((phase) => ({
      ...phase,
      expected: [...phase.expected, ...cellsAt(phase.number)],
    })),
  };
}

/** Where services are stopped nobody listens, and a node with another address listens elsewhere: the cluster's health speaks of those. */
function chooseConnections(
  { plan, states }: PortsPlan,
  { hosts, strategy }: RunProgram,
): readonly Connection[] {
  if (strategy !== "live") return [];
  const addressOf = ({ id }: Host): IPv4 | null => {
    const [first = null, ...others] = states.flatMap((state) => state.hosts.get(id) ?? []).map(nodeAddressOf);
    return others.every((address) => address === first) ? first : null;
  };
  return pairNodes([...findNodes(states[0].hosts, clustersOf(plan)).values()]).flatMap(([from, node]) => {
    const to = hosts.includes(from.host.id) ? addressOf(node.host) : null;
    return to === null
      ? []
      : portsBetween(from, node).map(({ number }) => ({ from: from.host.id, to, port: number }));
  });
}

function cellOf({ from, to, port }: Connection, expected: Cell["expected"]): Cell {
  return { from, to: `${formatIPv4(to)}:${port}`, expected };
}
