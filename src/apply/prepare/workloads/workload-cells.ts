import type { JournalNote, RunProgram } from "#apply/engine/index.js";
import { distinctBy, type HostId, networkOf, type Snapshot, snapshotIn } from "#model/index.js";
import { contains, familyOf, parseIp } from "#model/ip/index.js";
import { nameOfCell, readWorkloadTarget, type WorkloadTarget } from "#model/probes/index.js";
import { type Gap, invariantsOf } from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import type { GateProbe } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { listWorkloadTests, type WorkloadTest } from "./list-tests.js";
import { say } from "./messages.js";
import type { ClusterWorkloads } from "./survey-workloads.js";

type Planned = Pick<ReadyPlan, "plan" | "states">;

/** What worked for workloads before the run must work at each gate, unless the plan or an invariant says that it may stop. */
export function probeWorkloads(
  ready: Planned,
  program: RunProgram,
  clusters: readonly ClusterWorkloads[],
): GateProbe | null {
  if (clusters.length === 0) return null;
  const { plan, states } = ready;
  const findStated = readInvariants(invariantsOf(plan), states[0]);
  const outsiders = program.hosts
    .filter((host) => clusters.every(({ nodes }) => !nodes.has(host)))
    .sort((a, b) => Number(b === plan.operator) - Number(a === plan.operator));
  const byGate = [program.phases[0], ...program.phases].map((phase, number) => {
    // Stopped nodes take up the change when they start, so their pods are tested once the proved phases are over.
    if (program.strategy !== "live" && number < plan.phases.length) return [];
    const changed = new Set(phase?.steps.map(({ host }) => host));
    const gate = { number, isLast: number === program.phases.length };
    return clusters.flatMap((cluster) =>
      listWorkloadTests(cluster, changed, outsiders)
        .filter(({ cell, address, node }) => !mayStop(findStated(cell.from, address, node)))
        .filter((test) => !isPaused(ready, test, [...cluster.nodes.keys()], gate))
        .map(({ cell }) => cell),
    );
  });
  return {
    baseline: distinctBy(byGate.flat(), nameOfCell),
    gates: ["start", "phase"],
    expect: ({ phase, cells }, worked) => [...cells, ...(byGate[phase] ?? []).filter(worked)],
  };
}

/** A gate by the number of its phase; 0 is the start. */
interface NumberedGate {
  readonly number: number;
  readonly isLast: boolean;
}

/** Whether the plan lets a test of these nodes' cluster fail at a gate. */
export function isPaused(
  { plan, states }: Planned,
  test: WorkloadTest,
  nodes: readonly HostId[],
  gate: NumberedGate,
): boolean {
  if (plan.gaps?.some((gap) => isInGap(test, gap, gate))) return true;
  return !gate.isLast && isLeftBehind(test, nodes, states.slice(0, gate.number + 1));
}

/** A gate outwaits a gap that ends by itself. Of the others, only the MTU of pods lasts beyond the run. */
function isInGap(test: WorkloadTest, gap: Gap, gate: NumberedGate): boolean {
  if (gap.kind !== "interruption" || gap.seconds !== null || gate.number < (gap.phase ?? 1)) return false;
  if (gap.cause === "pods-keep-mtu")
    return (
      test.kind === "to-pod-full" && gap.hosts.some((host) => host === test.cell.from || host === test.node)
    );
  if (gate.isLast) return false;
  if (gap.cause === "dns-server-moves") return test.kind === "cluster-dns";
  if (gap.cause === "pool-changes" && test.kind !== "load-balancer") return false;
  return gap.addresses.length === 0 || gap.addresses.includes(test.address);
}

/** A load balancer's address in a subnet that nodes have left. Its pool may follow in a later phase. */
function isLeftBehind(
  { kind, address }: WorkloadTest,
  nodes: readonly HostId[],
  states: readonly Snapshot[],
): boolean {
  const ip = kind === "load-balancer" ? parseIp(address) : null;
  if (ip === null) return false;
  const isNear = (node: HostId, state: Snapshot | undefined): boolean =>
    state !== undefined &&
    snapshotIn(state, familyOf(ip))
      .hosts.get(node)
      ?.addresses.some((own) => contains(networkOf(own), ip)) === true;
  return nodes.some((node) => isNear(node, states[0]) && !isNear(node, states.at(-1)));
}

const TOPICS: readonly (readonly [name: string, ...kinds: WorkloadTarget["kind"][]])[] = [
  ["pods across nodes", "to-pod", "to-pod-port"],
  ["full-size packets to pods", "to-pod-full"],
  ["the API", "api"],
  ["cluster DNS", "cluster-dns"],
  ["Services", "service"],
  ["node ports", "node-port"],
  ["load balancers", "load-balancer"],
];

/** Not every cluster has these, so it is no news that they are not tested. */
const OPTIONAL: readonly string[] = ["node ports", "load balancers"];

/** Which kinds of workload traffic a run's gates test, and which they do not. If nothing is missing, only the journal has it. */
export function noteWorkloads({ phases }: RunProgram, hasBalancers: boolean): JournalNote {
  const kinds = new Set(
    phases.flatMap(({ expected }) => expected.map(({ to }) => readWorkloadTarget(to)?.kind)),
  );
  const named = (isTested: boolean): readonly string[] =>
    TOPICS.flatMap(([name, ...own]) => (own.some((kind) => kinds.has(kind)) === isTested ? name : []));
  const missing = named(false);
  const isNews = missing.some(
    (name) => !OPTIONAL.includes(name) || (hasBalancers && name === "load balancers"),
  );
  return { what: isNews ? "workloads" : "workloads-covered", detail: say.measured(named(true), missing) };
}
