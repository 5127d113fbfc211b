import {
  cached,
  fixedAddresses,
  type HostId,
  holdsIp,
  isDevice,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { type Family, familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { type Cell, readCellTarget } from "#model/probes/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { buildSnapshotWorld, evaluateFlow, isFlowTarget, type World } from "#simulate/dataplane/index.js";
import type { CellEnds } from "../program/gates.js";
import { comparable } from "./find-harm.js";
import { listFacts } from "./host-facts.js";
import type { RollbackStates } from "./predict-rollback.js";

/** What the simulator says of the traffic after a rollback. */
export interface ComparedFlows {
  /** Works today and would not afterwards, although the run did not make it work. Or it leads to an address that has come since. */
  readonly broken: readonly CellEnds[];
  /** The probes that would no longer give the result of before the run. */
  readonly outdated: readonly CellEnds[];
}

/** Follows the probes of before the run, and pings to later addresses, through each state. */
export function compareFlows(states: RollbackStates, baseline: readonly Cell[]): ComparedFlows {
  const gone = new Set<Ip | null>(
    listAddresses(states.afterRun).filter((ip) => findOwner(states.today, ip) === null),
  );
  const withoutTarget = new Set(baseline.filter((cell) => gone.has(targetOf(cell))));
  if (!states.hosts.every(({ isExact }) => isExact)) return { broken: [], outdated: [...withoutTarget] };
  const compared = comparable(states);
  const beforeRun = buildJudge(compared.beforeRun);
  const today = buildJudge(compared.today);
  const rolledBack = buildJudge(compared.rolledBack);
  const outdated = baseline.filter((cell) => {
    const then = beforeRun(cell);
    return then !== null && rolledBack(cell) === !then;
  });
  const worksToday = (cell: CellEnds): boolean =>
    listSuccessors(cell, states).some((each) => today(each) === true);
  const broken = [
    ...outdated.filter((cell) => beforeRun(cell) && !withoutTarget.has(cell) && worksToday(cell)),
    ...listLaterFlows(states).filter((cell) => today(cell) === true && rolledBack(cell) === false),
  ];
  return { broken, outdated: [...new Set([...withoutTarget, ...outdated])] };
}

function targetOf({ to }: CellEnds): Ip | null {
  return parseIp(readCellTarget(to).address);
}

function findOwner({ hosts }: Snapshot, ip: Ip | null): HostId | null {
  return [...hosts.values()].find((host) => ip !== null && holdsIp(host, ip))?.id ?? null;
}

/** The hosts' own addresses that probes go to. */
function listAddresses({ hosts }: Snapshot): readonly Ip[] {
  return [...hosts.values()]
    .flatMap(listFacts)
    .flatMap(({ kind, item }) => (kind === "address" && isFlowTarget(item) ? [item.ip] : []));
}

/** The probe itself, or if the run has removed its address, pings to the present addresses of that host. */
function listSuccessors(cell: CellEnds, { beforeRun, today }: RollbackStates): readonly CellEnds[] {
  const ip = targetOf(cell);
  const owner = findOwner(beforeRun, ip);
  if (owner === null || findOwner(today, ip) !== null) return [cell];
  const addresses = fixedAddresses(today.hosts.get(owner)).filter(isFlowTarget);
  return addresses.map((address) => ({ from: cell.from, to: formatIp(address.ip) }));
}

function listLaterFlows({ afterRun, today, rolledBack }: RollbackStates): readonly CellEnds[] {
  const hosts = [...today.hosts.values()].filter((host) => !isWiringHost(host.id) && !isDevice(host));
  const targets = listAddresses(today).filter(
    (ip) => findOwner(afterRun, ip) === null && findOwner(rolledBack, ip) !== null,
  );
  return targets.flatMap((ip) => hosts.map(({ id }) => ({ from: id, to: formatIp(ip) })));
}

/** Whether a probe is delivered in this state; null if that is not certain. */
function buildJudge(snapshot: Snapshot): (cell: CellEnds) => boolean | null {
  const worlds = new Map<Family, World>();
  return (cell) => {
    const to = targetOf(cell);
    const { probe } = readCellTarget(cell.to);
    if (to === null || probe.kind === "full-size") return null;
    const world = cached(worlds, familyOf(to), (family) => buildSnapshotWorld(snapshotIn(snapshot, family)));
    const host = world.indexOf.get(cell.from);
    if (host === undefined) return null;
    const port = probe.kind === "tcp" && { port: { protocol: "tcp", number: probe.port } as const };
    const { verdicts, routing } = evaluateFlow(world, { host, to, ...port }, false);
    const possible = routing === undefined ? verdicts : [routing];
    if (possible.every((verdict) => verdict === "delivered")) return true;
    return possible.includes("delivered") || possible.includes("unknown") ? null : false;
  };
}
