import type { RunProgram } from "#apply/engine/index.js";
import { type Host, linkOf, networkOf, type Snapshot, viewOf } from "#model/index.js";
import { contains, familyOf, type Ip, parseIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type Cell, nameOfCell, sizedCell } from "#model/probes/index.js";
import { evaluateFlow, type World } from "#simulate/dataplane/index.js";
import { buildWorlds } from "../program/expected-cells.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/** A ping of this size passes any link; it shows that a host can forbid fragmentation and gets a reply. */
const TRIAL_BYTES = 1280;

/** Two neighbours between which larger packets must pass after a phase. */
interface Growth {
  readonly phase: number;
  readonly cell: Cell;
  readonly bytes: number;
  /** The pair cannot be tried before the run, so only its sender is. */
  readonly isNew: boolean;
}

/**
 * Expects pings of the new size where an MTU grows: no file says what a switch carries. Not every `ping` can forbid fragmentation, so a pair
 * whose trial fails is left out.
 */
export function probeSizes(ready: ReadyPlan, program: RunProgram): GateProbe | null {
  const growths = findGrowths(ready, program);
  if (growths.length === 0) return null;
  const trialOf = ({ cell: { from, to }, isNew }: Growth): Cell =>
    sizedCell({ from, to: isNew ? "127.0.0.1" : to, expected: "any" }, TRIAL_BYTES);
  return {
    baseline: [...new Map(growths.map(trialOf).map((cell) => [nameOfCell(cell), cell])).values()],
    gates: ["phase"],
    expect: ({ phase, cells }, worked) => {
      const kept = growths.filter((each) => each.phase === phase && worked(trialOf(each)));
      return [...cells, ...kept.map(({ cell, bytes }) => sizedCell(cell, bytes))];
    },
  };
}

/** Only neighbours are pinged: beyond a router or in a tunnel, a host may cache the old path MTU for ten minutes. */
function findGrowths({ states }: ReadyPlan, { phases }: RunProgram): readonly Growth[] {
  const [start] = states;
  return phases.flatMap(({ number, expected }) => {
    const state = states[number] ?? start;
    if (!hasLargerLink(start, state)) return [];
    const [was, is] = [buildWorlds(start), buildWorlds(state)];
    return expected.flatMap((cell) => {
      const [host, to] = [state.hosts.get(cell.from), parseIp(cell.to)];
      if (
        cell.expected === "lost" ||
        host === undefined ||
        to === null ||
        !isNeighbour(viewOf(host, familyOf(to)), to)
      )
        return [];
      const bytes = largestPing(is(to), host, to);
      const old = largestPing(was(to), host, to);
      if (bytes <= Math.max(old, TRIAL_BYTES)) return [];
      const isNew = old === 0 && cell.expected === "delivered";
      return { phase: number, cell: { ...cell, expected: "delivered" as const }, bytes, isNew };
    });
  });
}

function hasLargerLink(start: Snapshot, state: Snapshot): boolean {
  return [...state.hosts.values()].some(({ id, links }) => {
    const old = start.hosts.get(id);
    return old !== undefined && links.some(({ name, mtu }) => mtu > (linkOf(old, name)?.mtu ?? mtu));
  });
}

function isNeighbour({ addresses, links }: Host, to: Ip): boolean {
  const wired = new Set(links.flatMap((link) => (isClusterLink(link) ? [] : link.name)));
  return (
    addresses.every(({ ip }) => ip !== to) &&
    addresses.some((address) => wired.has(address.link) && contains(networkOf(address), to))
  );
}

/** 0 if no size is known to get a reply. */
function largestPing(world: World, { id }: Host, to: Ip): number {
  const host = world.indexOf.get(id);
  if (host === undefined) return 0;
  const { verdicts, routing, bytes = 0 } = evaluateFlow(world, { host, to, size: "full" }, false);
  return (routing ?? verdicts.join()) === "delivered" ? bytes : 0;
}
