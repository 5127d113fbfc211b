import type { RunProgram } from "#apply/engine/index.js";
import {
  type Cell,
  type CellReading,
  type Host,
  isClusterLink,
  linkOf,
  networkOf,
  type Snapshot,
  sizedCell,
} from "#model/index.js";
import { contains, type IPv4, parseIPv4 } from "#model/ip/index.js";
import { buildSnapshotWorld, judgeFlow, type World } from "#simulate/dataplane/index.js";
import { nameDelivered, nameOfCell } from "./measured-cells.js";
import type { ReadyPlan } from "./ready-plan.js";

type SizesPlan = Pick<ReadyPlan, "states">;

/** An echo of this size passes any link; it shows that a host can forbid cutting, and gets an answer. */
const TRIAL_BYTES = 1280;

/** Two neighbours between whom larger packets are to pass behind a phase. */
interface Growth {
  readonly phase: number;
  readonly cell: Cell;
  readonly bytes: number;
}

/** Where a link grows, the echoes that must not be cut, to be tried before the first phase: not every `ping` can send them. */
export function findSizeCells(ready: SizesPlan, program: RunProgram): readonly Cell[] {
  const trials = findGrowths(ready, program).map(({ cell }) =>
    sizedCell({ ...cell, expected: "any" }, TRIAL_BYTES),
  );
  return [...new Map(trials.map((cell) => [nameOfCell(cell), cell])).values()];
}

/** Adds echoes of the new size to what each gate expects, unless their trial failed: no file says what a switch carries. */
export function expectSizes(
  program: RunProgram,
  ready: SizesPlan,
  readings: readonly CellReading[],
): RunProgram {
  const worked = nameDelivered(readings);
  const kept = findGrowths(ready, program).filter(({ cell }) =>
    worked.has(nameOfCell(sizedCell(cell, TRIAL_BYTES))),
  );
  if (kept.length === 0) return program;
  const cellsAt = (number: number): readonly Cell[] =>
    kept.flatMap(({ phase, cell, bytes }) => (phase === number ? sizedCell(cell, bytes) : []));
  return {
    ...program,
    phases: program.phases.map((phase) => ({
      ...phase,
      expected: [...phase.expected, ...cellsAt(phase.number)],
    })),
  };
}

/** Only neighbours are asked: beyond a router or in a tunnel, a host may remember the old size of the path for ten minutes. */
function findGrowths({ states }: SizesPlan, { phases }: RunProgram): readonly Growth[] {
  const [start] = states;
  return phases.flatMap(({ number, expected }) => {
    const state = states[number] ?? start;
    if (!hasLargerLink(start, state)) return [];
    const [was, is] = [buildSnapshotWorld(start), buildSnapshotWorld(state)];
    return expected.flatMap((cell) => {
      const [host, to] = [state.hosts.get(cell.from), parseIPv4(cell.to)];
      if (cell.expected === "lost" || host === undefined || to === null || !isNeighbour(host, to)) return [];
      const bytes = largestEcho(is, host, to);
      const isLarger = bytes > Math.max(largestEcho(was, host, to), TRIAL_BYTES);
      return isLarger ? { phase: number, cell: { ...cell, expected: "delivered" as const }, bytes } : [];
    });
  });
}

function hasLargerLink(start: Snapshot, state: Snapshot): boolean {
  return [...state.hosts.values()].some(({ id, links }) => {
    const old = start.hosts.get(id);
    return old !== undefined && links.some(({ name, mtu }) => mtu > (linkOf(old, name)?.mtu ?? mtu));
  });
}

function isNeighbour({ addresses, links }: Host, to: IPv4): boolean {
  const wired = new Set(links.flatMap((link) => (isClusterLink(link) ? [] : link.name)));
  return (
    addresses.every(({ ip }) => ip !== to) &&
    addresses.some((address) => wired.has(address.link) && contains(networkOf(address), to))
  );
}

/** 0 where none is known to come back. */
function largestEcho(world: World, { id }: Host, to: IPv4): number {
  const host = world.indexOf.get(id);
  if (host === undefined) return 0;
  const { verdicts, routing, bytes = 0 } = judgeFlow(world, { host, to, size: "full" }, false);
  return (routing ?? verdicts.join()) === "delivered" ? bytes : 0;
}
