import { fixedAddresses, type HostId, holdsIp, isDevice, type Snapshot } from "#model/index.js";
import { type Ip, parseIp } from "#model/ip/index.js";
import { type Cell, readCellTarget } from "#model/probes/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { findLostProbes, type LostProbe, type ProbedFlow } from "#plan/safety/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { isFlowTarget } from "#simulate/dataplane/index.js";
import { comparable } from "./find-harm.js";
import { listFacts } from "./host-facts.js";
import type { RollbackStates } from "./predict-rollback.js";

/** What a rollback does to pings and to the run's own probes. */
export interface ComparedProbes {
  /** Works today and would not afterwards, although the run did not make it work. Or it leads to an address that has come since. */
  readonly lost: readonly LostProbe[];
  /** The probes that would no longer give the result of before the run. */
  readonly outdated: readonly Cell[];
}

/** Chooses what a rollback must keep: the probes of before the run, and pings to later addresses. */
export function compareProbes(
  plan: PlanFile,
  states: RollbackStates,
  baseline: readonly Cell[],
): ComparedProbes {
  const gone = new Set(listAddresses(states.afterRun).filter((ip) => findOwner(states.today, ip) === null));
  const probes = baseline.flatMap(probeOf);
  const withoutTarget = probes.filter(({ to }) => gone.has(to)).map(({ cell }) => cell);
  if (!states.hosts.every(({ isExact }) => isExact)) return { lost: [], outdated: withoutTarget };
  const { beforeRun, today, rolledBack } = comparable(states);
  const judged = probes.filter(({ to, isFullSize }) => !gone.has(to) && !isFullSize);
  const ending = findLostProbes(plan, { before: beforeRun, after: rolledBack }, judged);
  const silent = judged.filter(({ cell }) => cell.expected !== "delivered");
  const starting = findLostProbes(plan, { before: rolledBack, after: beforeRun }, silent);
  const needed = [...ending.flatMap((probe) => listSuccessors(probe, states)), ...listLaterPings(states)];
  return {
    lost: findLostProbes(plan, { before: today, after: rolledBack }, needed),
    outdated: [...withoutTarget, ...[...ending, ...starting].map(({ cell }) => cell)],
  };
}

function probeOf(
  cell: Cell,
): readonly (ProbedFlow & { readonly cell: Cell; readonly isFullSize: boolean })[] {
  const { address, probe } = readCellTarget(cell.to);
  const to = parseIp(address);
  const port = probe.kind === "tcp" && { port: { protocol: "tcp", number: probe.port } as const };
  return to === null ? [] : [{ cell, from: cell.from, to, isFullSize: probe.kind === "full-size", ...port }];
}

function findOwner({ hosts }: Snapshot, ip: Ip): HostId | null {
  return [...hosts.values()].find((host) => holdsIp(host, ip))?.id ?? null;
}

/** The hosts' own addresses that probes go to. */
function listAddresses({ hosts }: Snapshot): readonly Ip[] {
  return [...hosts.values()]
    .flatMap(listFacts)
    .flatMap(({ kind, item }) => (kind === "address" && isFlowTarget(item) ? [item.ip] : []));
}

/** The probe itself, or if the run has removed its address, the same to the present addresses of that host. */
function listSuccessors(probe: ProbedFlow, { beforeRun, today }: RollbackStates): readonly ProbedFlow[] {
  const owner = findOwner(beforeRun, probe.to);
  if (owner === null || findOwner(today, probe.to) !== null) return [probe];
  const addresses = fixedAddresses(today.hosts.get(owner)).filter(isFlowTarget);
  return addresses.map(({ ip }) => ({ ...probe, to: ip }));
}

function listLaterPings({ afterRun, today, rolledBack }: RollbackStates): readonly ProbedFlow[] {
  const hosts = [...today.hosts.values()].filter((host) => !isWiringHost(host.id) && !isDevice(host));
  const targets = listAddresses(today).filter(
    (ip) => findOwner(afterRun, ip) === null && findOwner(rolledBack, ip) !== null,
  );
  return targets.flatMap((to) => hosts.map(({ id }) => ({ from: id, to })));
}
