import type { RunProgram } from "#apply/engine/index.js";
import {
  distinctBy,
  type Host,
  type HostId,
  holdsIp,
  isDevice,
  networkOf,
  ownerOfRoute,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import { type Cell, nameOfCell, nameTarget } from "#model/probes/index.js";
import { clustersOf, type GuardedStep, guardedStepsOf, invariantsOf } from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { nameAddresses } from "../workloads/measure-holders.js";
import type { ClusterWorkloads } from "../workloads/survey-workloads.js";
import { isPaused } from "../workloads/workload-cells.js";

/** The name of the pre-flight check. Skipping it leaves the holders out of the gates. */
export const VIRTUAL_ADDRESS = "virtual-address";

type Planned = Pick<ReadyPlan, "plan" | "states">;

/** What was read before the run. */
interface Seen {
  readonly live: Snapshot | undefined;
  readonly workloads: readonly ClusterWorkloads[];
}

/** One address that moves, and how a gate tests it. */
interface HolderTest {
  readonly cell: Cell;
  readonly address: string;
  /** The hosts that may hold it. */
  readonly candidates: readonly HostId[];
  /** What the plan leaves of it: `null` if that is not known, and the cell of its successor if it is replaced. */
  readonly atEnd?: Cell | null;
}

/** These bound the work of a gate, whatever the size of the cluster. */
const MAX = { services: 64, nodes: 12, bystanders: 2, routers: 2 };

/**
 * Each address that moves, and had one holder before the run, must have one at each gate. A router that had learnt a route to a Service
 * must have one. A fix starts in an outage, so it is not asked for this.
 */
export function probeHolders(ready: Planned, program: RunProgram, seen: Seen): GateProbe | null {
  if (program.fix !== undefined) return null;
  const findStated = readInvariants(invariantsOf(ready.plan), ready.states[0]);
  const tests = [
    ...listVirtualIps(ready, program, seen),
    ...seen.workloads.flatMap((cluster) => listServices(ready, program, cluster, seen.live)),
  ].filter(({ address }) => !program.hosts.every((host) => mayStop(findStated(host, address))));
  if (tests.length === 0) return null;
  return {
    baseline: tests.map(({ cell }) => cell),
    gates: ["start", "phase"],
    expect: ({ phase: number, cells }, worked) => {
      const gate = { number, isLast: number === program.phases.length };
      const changed = program.phases[number - 1]?.steps.map(({ host }) => host) ?? [];
      const due = tests
        .filter(({ cell }) => worked(cell))
        .flatMap(({ cell, address, candidates, atEnd }) => {
          if (number === 0) return cell;
          if (atEnd !== undefined) return (gate.isLast && atEnd) || [];
          const isInGap = isPaused(ready, { cell, address, kind: "load-balancer" }, candidates, gate);
          return isInGap ? [] : withChanged(cell, candidates, changed);
        });
      return distinctBy([...cells, ...due], nameOfCell);
    },
  };
}

/** In a large cluster, the nodes that a phase changes are asked too: they are the ones that may begin to answer. */
function withChanged(cell: Cell, candidates: readonly HostId[], changed: readonly HostId[]): Cell {
  if (cell.asked === undefined) return cell;
  const more = changed.filter((host) => candidates.includes(host)).slice(0, MAX.nodes);
  return { ...cell, asked: [...new Set([...cell.asked, ...more])] };
}

/** Those of the clusters, and those of keepalived. One in front of a cluster counts only if its hosts are known. */
function listVirtualIps(ready: Planned, program: RunProgram, { live }: Seen): readonly HolderTest[] {
  const [start] = ready.states;
  const clusters = clustersOf(ready.plan);
  const steps = guardedStepsOf(ready.plan);
  const moves = steps.flatMap(({ movedVip }) => movedVip ?? []);
  const hosts = [...start.hosts.values()].filter((host) => !isDevice(host));
  const ofKeepalived = hosts.flatMap(({ elected = [] }) =>
    elected.flatMap(({ ip, program }) => (program === "keepalived" ? ip : [])),
  );
  const ofClusters = [...program.movingAddresses, ...moves.map(({ from }) => from)].flatMap(
    (text) => parseIp(text) ?? [],
  );
  return [...new Set([...ofClusters, ...ofKeepalived])].flatMap((ip): HolderTest | readonly [] => {
    const address = formatIp(ip);
    const mayHold = (host: Host): boolean =>
      host.elected?.some((each) => each.ip === ip) || holdsIp(live?.hosts.get(host.id) ?? host, ip);
    const known = hosts.filter(mayHold).map(({ id }) => id);
    const fellows = clusters.filter(({ servers }) => servers.some(({ host }) => known.includes(host)));
    // A DaemonSet may elect an agent.
    const members = (ofClusters.includes(ip) ? fellows : []).flatMap(({ servers, agents }) =>
      [...servers, ...agents.slice(0, MAX.nodes)].map(({ host }) => host),
    );
    const candidates = [...new Set([...known, ...members])].filter((host) => program.hosts.includes(host));
    const [from] = candidates;
    if (from === undefined || moves.some(({ to }) => to === address)) return [];
    const asked = [...candidates, ...findBystanders(start, program, candidates, ip)];
    const cellOf = (at: string): Cell => ({
      from,
      to: nameTarget("holder", at),
      expected: "delivered",
      asked,
      path: { address: at },
    });
    const test = { cell: cellOf(address), address, candidates };
    const next = moves.find((move) => move.from === address)?.to;
    if (next !== undefined) return { ...test, atEnd: cellOf(next) };
    const isEdited = steps.some((step) => known.some((host) => host === step.host) && editsKeepalived(step));
    return isEdited && !ofClusters.includes(ip) ? { ...test, atEnd: null } : test;
  });
}

/** Such a step may be meant to give up an address. */
function editsKeepalived({ activations, files }: GuardedStep): boolean {
  return (
    activations.some(({ tool }) => tool === "keepalived") ||
    files.some(({ at }) => at.includes("/keepalived/"))
  );
}

/** The addresses that ServiceLB assigns are the nodes' own, and do not move. */
function listServices(
  { states: [start] }: Planned,
  program: RunProgram,
  { servers, nodes, balanced = [] }: ClusterWorkloads,
  live: Snapshot = start,
): readonly HolderTest[] {
  const candidates = [...nodes.keys()];
  const own = new Set(candidates.flatMap((node) => nodeAddressesOf(start.hosts.get(node))));
  return balanced
    .flatMap((service) => [...nameAddresses(service)])
    .slice(0, MAX.services)
    .flatMap(([subject, address]) => {
      const ip = parseIp(address);
      const [from] = candidates;
      if (ip === null || from === undefined || own.has(ip)) return [];
      const common = { expected: "delivered", servers, path: { address } } as const;
      const asked = [...candidates.slice(0, MAX.nodes), ...findBystanders(start, program, candidates, ip)];
      const routers = program.hosts.filter((id) => !nodes.has(id) && hasLearnt(live.hosts.get(id), ip));
      const cells = [
        { ...common, from, to: nameTarget("announcer", subject), asked },
        ...routers
          .slice(0, MAX.routers)
          .map((router) => ({ ...common, from: router, to: nameTarget("learnt-route", subject) })),
      ];
      return cells.map((cell) => ({ cell, address, candidates }));
    });
}

/** Other hosts in the subnet of an address. They can ask for it even if all candidates use it. */
function findBystanders(
  { hosts }: Snapshot,
  program: RunProgram,
  candidates: readonly HostId[],
  ip: Ip,
): readonly HostId[] {
  const isNear = (host: Host | undefined): boolean =>
    host !== undefined && viewOf(host, familyOf(ip)).addresses.some((own) => contains(networkOf(own), ip));
  const taken = new Set(candidates);
  return program.hosts.filter((id) => !taken.has(id) && isNear(hosts.get(id))).slice(0, MAX.bystanders);
}

function hasLearnt(host: Host | undefined, ip: Ip): boolean {
  if (host === undefined) return false;
  return viewOf(host, familyOf(ip)).routes.some(
    (route) =>
      route.destination.length > 0 &&
      contains(route.destination, ip) &&
      ownerOfRoute(route, host) === "routing daemon",
  );
}
