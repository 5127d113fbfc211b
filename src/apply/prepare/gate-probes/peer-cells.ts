import type { RunProgram } from "#apply/engine/index.js";
import { groupBy, grouped, type HostId, hostId } from "#model/index.js";
import { type Cell, nameOfCell } from "#model/probes/index.js";
import { MAX_PEERS_IN_USE, type PeerInUse, type PlanFile } from "#plan/file/index.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan, RunPeer } from "../program/ready-plan.js";
import { buildExposure, type Exposure, NEVER } from "./peer-exposure.js";

/** The name of the pre-flight check. Skipping it leaves the peers alone. */
export const PEERS = "peers";

/** For each peer: of the hosts that use it, and again of those that do not, which it may not admit. */
const CONTROLS = 2;

/** A connection to a peer, and the first phase that could break it. */
interface PeerTest {
  readonly cell: Cell;
  readonly since: number;
}

/**
 * Connects to the peers in use. One that answered a host before the run must go on answering it. Each cell names hosts that
 * the run cannot have cut off from that peer yet, which tell a failure of the peer from one of the change.
 */
export function probePeers(ready: ReadyPlan, program: RunProgram): GateProbe | null {
  const used = listPeersOfRun(ready, program);
  if (used.length === 0) return null;
  const exposure = buildExposure(ready);
  const testOf = (peer: PeerInUse): PeerTest => ({ cell: cellOfPeer(peer), since: exposure.ofPath(peer) });
  const borrow = buildBorrower(used, program.hosts, exposure);
  const byPeer = grouped(used, (peer) => cellOfPeer(peer).to).flatMap((same) => {
    const users = same.map(testOf).sort((a, b) => b.since - a.since);
    if (users.every(({ since }) => since === NEVER)) return [];
    // Later commands know the traces of other hosts' probes only for the peers in the plan file.
    const others = same.every(({ isNew }) => isNew) ? [] : borrow(same);
    return { users, others: others.map((host) => testOf({ ...same[0], host })) };
  });
  return {
    baseline: byPeer.flatMap(({ users, others }) => [...users, ...others].map(({ cell }) => cell)),
    gates: ["phase"],
    expect: ({ phase, cells }, worked) => {
      if (isInOutage(ready.plan, phase)) return cells;
      const known = new Set(cells.map(nameOfCell));
      const added = byPeer.flatMap(({ users, others }) => {
        const controls = [users, others]
          .flatMap((tests) =>
            tests.filter(({ cell, since }) => since > phase && worked(cell)).slice(0, CONTROLS),
          )
          .map(({ cell }) => cell.from);
        return users
          .filter(({ cell, since }) => since <= phase && worked(cell) && !known.has(nameOfCell(cell)))
          .map(({ cell }): Cell => ({ ...cell, expected: "delivered", controls }));
      });
      return [...cells, ...added];
    },
  };
}

/** The peers in use, without those of hosts that the run does without. */
export function listPeersOfRun(
  { plan, peers }: Pick<ReadyPlan, "plan" | "peers">,
  { hosts }: RunProgram,
): readonly RunPeer[] {
  const senders = new Set<string>(hosts);
  return (peers ?? plan.peersInUse ?? []).filter(({ host }) => senders.has(host));
}

/** The connection to a peer, with nothing expected. */
export function cellOfPeer({ host, address, port }: PeerInUse): Cell {
  return {
    from: hostId(host),
    to: `${address.includes(":") ? `[${address}]` : address}:${port}`,
    expected: "any",
  };
}

/** Finds hosts that do not use a peer, change as late as possible, and are still below their limit of peers. */
function buildBorrower(
  used: readonly PeerInUse[],
  hosts: readonly HostId[],
  { ofHost }: Exposure,
): (users: readonly PeerInUse[]) => readonly HostId[] {
  const load = new Map([...groupBy(used, ({ host }) => host)].map(([host, own]) => [host, own.length]));
  const lateFirst = hosts.filter((host) => ofHost(host) > 1).sort((a, b) => ofHost(b) - ofHost(a));
  return (users) => {
    const using = new Set(users.map(({ host }) => host));
    const borrowed = lateFirst
      .filter((host) => !using.has(host) && (load.get(host) ?? 0) < MAX_PEERS_IN_USE)
      .slice(0, CONTROLS);
    for (const host of borrowed) load.set(host, (load.get(host) ?? 0) + 1);
    return borrowed;
  };
}

/** A plan that stops nodes or cuts guests off promises their traffic only once its proved phases are over. */
export function isInOutage({ strategy, phases, gaps = [] }: PlanFile, phase: number): boolean {
  const cutsGuests = gaps.some(({ cause, seconds }) => cause === "guests-cut-off" && seconds === null);
  return phase < phases.length && (strategy !== "live" || cutsGuests);
}
