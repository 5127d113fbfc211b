import { hostId, memoized } from "#model/index.js";
import { type Gap, NO_HOLDER, stopsFor } from "#plan/file/index.js";
import { wiringPartOf } from "#plan/search/index.js";
import { isDuringTurn, laysPodNetwork, renderQuorumPhase } from "#plan/steps/index.js";
import { listRestarts, type Restart } from "./restarts.js";
import { isServer, type NumberedPhase, type SteppedPlan } from "./stepped-plan.js";

/** What a host loses for a while. */
export interface Interruption {
  readonly host: string;
  readonly of:
    | "api"
    | "services"
    | "vip"
    | "elected"
    | "traffic"
    | "pods"
    | "guests"
    | "dns"
    | "large-packets"
    | "connections";
}

/** What one phase does to whom. */
export interface PhaseEffects extends NumberedPhase {
  /** The hosts that it changes. A switch port counts for its host. */
  readonly hosts: readonly string[];
  readonly restarts: readonly Restart[];
  /** The nodes on which Kubernetes is stopped throughout. */
  readonly stopped: readonly string[];
  readonly interruptions: readonly Interruption[];
  /** It waits for a person. */
  readonly isManual: boolean;
}

/** Derives the effects of a phase from its steps and the plan's gaps. */
export function findEffects(plan: SteppedPlan, phase: NumberedPhase): PhaseEffects {
  const { steps, guarded } = phase;
  const [restarts, stopped] = [listRestarts(plan, phase), findStopped(plan, phase)];
  const gaps = (plan.gaps ?? []).filter((gap) => phaseOf(plan, gap) === phase.number);
  const interruptions = [
    ...findApiLosses(plan, restarts, stopped),
    ...findPodPauses(phase, stopped),
    ...gaps.flatMap((gap) => gap.hosts.map((host) => ({ host, of: subjectOf(gap) }))),
  ];
  const active = steps.filter(({ forward }) => forward.some(({ kind }) => kind !== "automatic"));
  const hosts = [...new Set([...active, ...guarded].flatMap(({ host }) => machineOf(host)))];
  return { ...phase, hosts, restarts, stopped, interruptions, isManual: needsPerson(plan, phase) };
}

/** The nodes on which Kubernetes is stopped throughout a phase. */
export function findStopped(
  { strategy, clusters }: Pick<SteppedPlan, "strategy" | "clusters">,
  phase: Pick<NumberedPhase, "steps" | "isTrial">,
): readonly string[] {
  if (strategy === "live" || phase.isTrial || phase.steps.length === 0) return [];
  const members = membersOf(clusters);
  const candidates =
    strategy === "full-stop" ? members : new Set(phase.steps.flatMap(({ host }) => machineOf(host)));
  return [...candidates]
    .filter((host) => members.has(host))
    .map(hostId)
    .filter(stopsFor(strategy, phase.steps));
}

const membersOf = memoized(
  (clusters: SteppedPlan["clusters"]): ReadonlySet<string> =>
    new Set(clusters.flatMap(({ servers, agents }) => [...servers, ...agents])),
);

/** netifd loads its file in the last phase of its host. Other gaps without a phase occur only in a rollback. */
function phaseOf({ phases }: SteppedPlan, { cause, hosts, phase }: Gap): number | null {
  if (cause !== "netifd-reload") return phase;
  const last = phases.findLastIndex(({ steps }) => steps.some(({ host }) => hosts.includes(host)));
  return last < 0 ? phases.length : last + 1;
}

function findApiLosses(
  plan: SteppedPlan,
  restarts: readonly Restart[],
  stopped: readonly string[],
): readonly Interruption[] {
  const restarted = restarts.filter(({ kind }) => kind === "server" || kind === "static-pods");
  const down = new Set([
    ...restarted.map(({ host }) => host),
    ...stopped.filter((host) => isServer(plan, host)),
  ]);
  return plan.clusters
    .filter(({ servers }) => servers.every((host) => down.has(host)))
    .flatMap(({ servers }) => servers.map((host) => ({ host, of: "api" })));
}

/** Nothing is promised for the pods of a stopped node. */
function findPodPauses(phase: NumberedPhase, stopped: readonly string[]): readonly Interruption[] {
  const relaid = phase.steps.filter(({ forward }) =>
    forward.some(({ operation }) => operation !== null && laysPodNetwork(operation)),
  );
  return [...relaid.map(({ host }) => host), ...stopped].map((host) => ({
    host,
    of: "pods",
  }));
}

/** The interruptions that do not stop all traffic of their hosts, by cause. */
const PARTIAL_GAPS: ReadonlyMap<string, Interruption["of"]> = new Map([
  ["cutover-pods", "pods"],
  ["pod-network-link", "pods"],
  ["pod-network-address", "pods"],
  ["pool-changes", "services"],
  ["speaker-moves", "services"],
  ["vip-moves", "vip"],
  ["virtual-address-removed", "elected"],
  ["holder-reloads", "elected"],
  ["holder-hands-over", "elected"],
  ["holder-restarts", "elected"],
  [NO_HOLDER, "elected"],
  ["guests-cut-off", "guests"],
  ["dns-server-moves", "dns"],
  ["pods-keep-mtu", "large-packets"],
]);

function subjectOf({ kind, cause }: Gap): Interruption["of"] {
  return kind === "open-connections" ? "connections" : (PARTIAL_GAPS.get(cause) ?? "traffic");
}

function machineOf(host: string): readonly string[] {
  const part = wiringPartOf(hostId(host));
  if (part === null) return [host];
  return part.kind === "port" ? [part.host] : [];
}

function needsPerson(plan: SteppedPlan, { number, steps }: NumberedPhase): boolean {
  return (
    steps.some(({ forward }) => forward.some(({ kind }) => kind === "manual")) ||
    (plan.switchSteps ?? []).some(
      (step) => step.beforePhase === number && (step.bond || isDuringTurn(step)),
    ) ||
    renderQuorumPhase(plan, number, "forward").length > 0
  );
}
