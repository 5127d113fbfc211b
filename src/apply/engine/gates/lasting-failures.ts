import { contains, parseIp, parseIpPrefix } from "#model/ip/index.js";
import {
  type Cell,
  type CellReading,
  isOfHolder,
  readCellTarget,
  readNamedTarget,
  readWorkloadTarget,
} from "#model/probes/index.js";
import type { Awaited } from "../terms/awaited.js";
import { internalIps } from "../terms/cluster-batch.js";
import type { RunPhase, RunProgram } from "../terms/run-program.js";

/** A lossy link drops another probe in each measurement. A fault drops the same one every time. */
const TIMES = 3;

/** Linux goes on using a stale neighbour entry for 5 s, and probes it for 3 s, before it asks afresh; arp(7). */
export const LASTING_MS = 10_000;

/**
 * For how long a gate still waits for what an earlier phase has set off. The gate of that phase does not show that it
 * is over: a new link that had no address yet carried no probe, so STP may still block it. STP takes 50 s, and is the
 * slowest of these. The limit does not apply to a cluster, which may take any time to recover.
 */
const AFTER_EARLIER_PHASE_MS = 60_000;

/** A holder can fail over at any moment, whatever the phase does. */
const ELECTION: Awaited = { kind: "election", hosts: [] };

/** What the failures so far mean for a gate. */
export type GateOutlook =
  /** No probe has failed in the last measurement. */
  | { readonly kind: "open" }
  | { readonly kind: "awaiting"; readonly awaited: Awaited }
  /** Nothing can mend a probe that has been failing since then. */
  | { readonly kind: "failing" | "lasting"; readonly sinceMs: number };

/** Takes the disagreements of a measurement, and the time at which it began. */
export type FailureWatch = (disagreements: readonly CellReading[], startedMs: number) => GateOutlook;

/** Finds what may still mend each of the failing probes, at some time after the gate began. */
type FindAwaited = (failing: readonly Cell[], elapsedMs: number) => readonly (Awaited | undefined)[];

/**
 * Follows the failures of a gate that begins now, to tell when waiting is of no more use: harm stays in effect for as long as a gate waits.
 * Only probes that were sent count. A silent host or a cluster that is not ready says nothing about the cause.
 *
 * @returns null if the gate must use its whole time, because the operator has chosen that, or an older release has begun the run.
 */
export function watchFailures(program: RunProgram, phase: RunPhase, nowMs: number): FailureWatch | null {
  if (phase.awaited === undefined || program.policy.gateSeconds !== undefined) return null;
  const findAwaited = buildFinder(program, phase);
  let streaks = new Map<string, { readonly sinceMs: number; readonly times: number }>();
  return (disagreements, startedMs) => {
    const failing = disagreements.flatMap(({ cell, observed }) => (observed === "not-measured" ? [] : cell));
    const awaited = findAwaited(failing, startedMs - nowMs);
    const names = failing.flatMap(({ from, to }, index) => (awaited[index] ? [] : `${from} ${to}`));
    streaks = new Map(
      names.map((name) => {
        const { sinceMs = startedMs, times = 0 } = streaks.get(name) ?? {};
        return [name, { sinceMs, times: times + 1 }];
      }),
    );
    const [longest] = [...streaks.values()].sort((one, other) => other.times - one.times);
    if (longest === undefined)
      return awaited[0] ? { kind: "awaiting", awaited: awaited[0] } : { kind: "open" };
    const { sinceMs, times } = longest;
    return { kind: times >= TIMES && startedMs - sinceMs >= LASTING_MS ? "lasting" : "failing", sinceMs };
  };
}

function buildFinder(program: RunProgram, phase: RunPhase): FindAwaited {
  const { phases, movingAddresses, elected = [] } = program;
  const own = phase.awaited ?? [];
  const earlier = phases
    .flatMap(({ number, awaited = [] }) => (number < phase.number ? awaited : []))
    .reverse();
  const moving = new Set([...movingAddresses, ...elected.flatMap(({ addresses }) => addresses)]);
  const peers = findSteadyPeers(program, phase);
  const isElected = ({ to }: Cell): boolean =>
    isOfHolder(to) ||
    readWorkloadTarget(to)?.kind === "load-balancer" ||
    moving.has(readCellTarget(to).address);
  return (failing, elapsedMs) => {
    const isRecent = elapsedMs < AFTER_EARLIER_PHASE_MS;
    const pending = [
      ...own,
      ...earlier.filter(({ podNetworks }) => isRecent || podNetworks !== undefined),
      // While an elected address fails, so may what is served behind it, such as DNS. With `podNetworks` set, the
      // election excuses the probes that may need the cluster, but not the ping of a host.
      ...(failing.some(isElected) ? [{ ...ELECTION, podNetworks: [] }] : []),
    ];
    return failing.map((cell) =>
      isElected(cell) ? ELECTION : pending.find((each) => mayMend(each, cell, peers)),
    );
  };
}

/** The peers in use, except those on a node that restarts in the run: such a server may be a pod on the host's network. */
function findSteadyPeers({ phases }: RunProgram, { expected }: RunPhase): ReadonlySet<string> {
  const restarts = phases.flatMap(({ turns = [] }) => turns).flatMap((batch) => batch.restarts);
  const nodes = new Set(restarts.flatMap(({ before, after }) => [before, after].flatMap(internalIps)));
  const peers = expected.filter(({ to, controls }) => controls && !nodes.has(readCellTarget(to).address));
  return new Set(peers.map(({ to }) => to));
}

function mayMend({ networks, podNetworks }: Awaited, cell: Cell, peers: ReadonlySet<string>): boolean {
  if (networks !== undefined) return goesInto(cell, networks);
  return podNetworks === undefined || mayNeedCluster(cell, podNetworks, peers);
}

/** Pings of hosts and connections to peers in use do without the cluster. Any other probe may need it: even a DNS server can be a pod. */
function mayNeedCluster(cell: Cell, podNetworks: readonly string[], peers: ReadonlySet<string>): boolean {
  const { address, probe } = readCellTarget(cell.to);
  if (parseIp(address) === null || (probe.kind === "tcp" && !peers.has(cell.to))) return true;
  return goesInto(cell, podNetworks);
}

function goesInto({ to }: Cell, networks: readonly string[]): boolean {
  const ip = parseIp(readCellTarget(readNamedTarget(to)?.subject ?? to).address);
  return (
    ip !== null && networks.flatMap((text) => parseIpPrefix(text) ?? []).some((each) => contains(each, ip))
  );
}
