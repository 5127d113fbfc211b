import type { LikelyCause, RunProgram } from "#apply/engine/index.js";
import {
  distinctBy,
  type Host,
  type HostId,
  holdsIp,
  isDevice,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { type Cell, nameOfCell, readCellTarget } from "#model/probes/index.js";
import { fewQuoted } from "#model/text/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";

/** A run whose gate has failed. `states` has the network before the first phase, and after each. */
interface FailedGate {
  readonly program: Pick<RunProgram, "baseline" | "passedBefore"> & {
    readonly phases: readonly { readonly expected: readonly Cell[] }[];
  };
  readonly states: readonly Snapshot[];
  readonly phase: number;
}

interface NewSource {
  readonly cell: Cell;
  readonly oldIp: string;
  readonly newIp: string;
}

/**
 * Explains lost probes by their new source address, if each has got one since it last worked, and goes to a machine without a login. The
 * exports of a NAS or the rules of a firewall may name the old address, and no host's state shows that.
 */
export function findNewSource(lost: readonly Cell[], gate: FailedGate): LikelyCause | null {
  const after = gate.states[gate.phase];
  if (after === undefined) return null;
  const found: NewSource[] = [];
  for (const cell of lost) {
    const ip = parseIp(readCellTarget(cell.to).address);
    if (ip === null || after.hosts.values().some((host) => !isDevice(host) && holdsIp(host, ip))) return null;
    const [oldIp, newIp] = [findLastWorking(cell, gate), after].map((state) =>
      sourceOf(state?.hosts.get(cell.from), ip),
    );
    if (!oldIp || !newIp || oldIp === newIp) return null;
    found.push({ cell, oldIp, newIp });
  }
  if (found.length === 0) return null;
  const hosts: readonly HostId[] = [...new Set(found.map(({ cell }) => cell.from))];
  const list = (pick: (each: NewSource) => string): string => fewQuoted([...new Set(found.map(pick))]);
  return {
    class: "new-source-address",
    hosts,
    summary:
      `Traffic from ${fewQuoted(hosts)} to ${list(({ cell }) => cell.to)} now comes from ${list(({ newIp }) => newIp)}, ` +
      `and no longer from ${list(({ oldIp }) => oldIp)}. The other end or a firewall on the way may admit only the old address, or ` +
      "lack a route to the new one. Allow it there, and apply the change again.",
    evidence: distinctBy(found, ({ cell }) => cell.from).map(({ cell, newIp }) => ({
      host: cell.from,
      text: `no answer from ${cell.to} to ${newIp}`,
    })),
  };
}

/** The network in which a probe last passed, if it ever did. */
function findLastWorking(cell: Cell, { program, states, phase }: FailedGate): Snapshot | undefined {
  const name = nameOfCell(cell);
  const gates = [program.baseline, ...program.phases.map(({ expected }) => expected)].slice(0, phase);
  const last = gates.findLastIndex((cells) =>
    cells.some((each) => each.expected === "delivered" && nameOfCell(each) === name),
  );
  return last < 0 && program.passedBefore?.includes(name) ? states[0] : states[last];
}

function sourceOf(host: Host | undefined, to: Ip): string | null {
  if (host === undefined) return null;
  const route = routeOutput(compileHost(viewOf(host, familyOf(to))), null, to);
  return route.kind === "out" ? formatIp(route.source) : null;
}
