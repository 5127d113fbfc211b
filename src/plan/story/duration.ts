import { groupBy, hostId } from "#model/index.js";
import { FELIX_RESTART_SECONDS, findTunnelSources } from "#model/nodes/index.js";
import { isOfNode } from "#plan/steps/index.js";
import { buildDelayFinder } from "./delays.js";
import type { PhaseEffects } from "./phase-effects.js";
import type { Restart } from "./restarts.js";
import type { SteppedPlan } from "./stepped-plan.js";
import { findUnseenHarm } from "./unseen-harm.js";

/** How long a gate lets the network settle, if its phase sets off something that ends in its own time. */
export const SETTLE_SECONDS = 5;

/**
 * How long a node stays `Ready` after it is cut off: kube-controller-manager's `node-monitor-grace-period` is 40 s (50 s in newer
 * releases), and it checks every 5 s.
 */
export const NODE_MONITOR_SECONDS = 60;

/** Typical times in seconds. `bench/duration.js` compares their sum with real runs. */
const USUAL = {
  /** Logins, the proof, the pre-flight checks and the first measurement. */
  start: 8,
  startPerHost: 0.4,
  /** Surveying a cluster and its workloads, and its health checks before and after the phases. */
  cluster: 8,
  /** The last measurement, the audit and the new snapshot. */
  end: 4,
  endPerHost: 0.3,
  /** Starting the timers, running the commands, a gate that need not settle, and confirming. */
  phase: 4,
  phasePerHost: 0.15,
  /** A reload, and reading the host afterwards. */
  activation: 8,
  /** Stopping Kubernetes, and waiting until it is healthy again. */
  stop: 30,
  /** A kubelet renews its Lease this often. */
  heartbeat: 10,
  /** Half the time between two of Calico's looks for its address. */
  detection: 30,
  /** A holder gives up its Leases, and waits for its clients to reconnect. */
  handOver: 55,
};

const RESTART_SECONDS: Readonly<Record<Restart["kind"], number>> = {
  "static-pods": 60,
  server: 10,
  agent: 10,
  other: 10,
};

/** Returns the estimate for each phase of a plan, in seconds. */
export function buildEstimate(plan: SteppedPlan): (phase: PhaseEffects) => number {
  const always = USUAL.phase + USUAL.phasePerHost * countHosts(plan);
  const soaks = plan.clusters.length > 0 && (plan.guarded?.batches.length ?? 0) > 1;
  const alwaysSettles = (plan.quorums ?? []).length > 0 || plan.fix !== undefined;
  const listDelays = buildDelayFinder(plan);
  return (phase) => {
    const { number, guarded, restarts, stopped, isManual } = phase;
    const settles = alwaysSettles || isManual || guarded.length + listDelays(phase).length > 0;
    const startsNodes =
      stopped.length > 0 && (plan.strategy !== "full-stop" || number === plan.phases.length);
    return (
      always +
      (settles ? (plan.phases[number - 1]?.gate?.settleSeconds ?? SETTLE_SECONDS) : 0) +
      longestRestarts(restarts) +
      (restarts.length > 0 ? followingSecondsOf(plan, number) : 0) +
      handOverSecondsOf(plan, number) +
      (startsNodes ? USUAL.stop : 0) +
      (guarded.length > 0 ? USUAL.activation : 0) +
      (soaks && number === plan.phases.length + 1 ? USUAL.heartbeat : 0)
    );
  };
}

/** Hosts restart in parallel. */
function longestRestarts(restarts: readonly Restart[]): number {
  const ofHosts = [...groupBy(restarts, ({ host }) => host).values()];
  return Math.max(0, ...ofHosts.map((own) => own.reduce((sum, { kind }) => sum + RESTART_SECONDS[kind], 0)));
}

/** `apply` waits for a pod network that follows its nodes, and then for as long as its gap may last. */
function followingSecondsOf({ gaps = [] }: SteppedPlan, number: number): number {
  const own = gaps.filter(({ cause, phase }) => cause === "pod-network-address" && phase === number);
  return Math.max(0, ...own.map(({ seconds }) => USUAL.detection + (seconds ?? 0)));
}

/** Only proved steps wait. */
function handOverSecondsOf({ gaps = [], phases }: SteppedPlan, number: number): number {
  const handsOver = gaps.some(({ cause, phase }) => cause === "holder-hands-over" && phase === number);
  return handsOver && number <= phases.length ? USUAL.handOver : 0;
}

/** Calico restarts when it is given the subnets of moving nodes before the first phase, and again when they are taken out at the end. */
function felixSecondsOf({ strategy, clusters, ends, phases }: SteppedPlan): number {
  if (strategy === "full-stop") return 0;
  const changes = new Map(phases.flatMap(({ steps }) => steps).map(({ change }) => [change.host, change]));
  const admitting = clusters.filter(({ servers, agents }) => {
    const ids = [...servers, ...agents].map(hostId);
    const nodes = ids.flatMap((id) => {
      const old = ends?.before.hosts.get(id);
      return old === undefined ? [] : [[old, changes.get(id)?.stages.at(-1) ?? old] as const];
    });
    return (
      ids.some((id) => changes.get(id)?.operations.some(isOfNode)) && findTunnelSources(nodes).length > 0
    );
  });
  return admitting.length * 2 * FELIX_RESTART_SECONDS;
}

/** About how long all of `apply` takes with its default options, and how much of that is spent on checks before and after the stages. */
export function estimateRun(
  plan: SteppedPlan,
  stages: readonly { readonly seconds: number }[],
): { readonly seconds: number; readonly checkSeconds: number } {
  const checkSeconds =
    USUAL.start +
    USUAL.end +
    (USUAL.startPerHost + USUAL.endPerHost) * countHosts(plan) +
    clusterSecondsOf(plan) +
    felixSecondsOf(plan);
  return { seconds: stages.reduce((sum, { seconds }) => sum + seconds, checkSeconds), checkSeconds };
}

/** A fix waits for no node. */
function clusterSecondsOf(plan: SteppedPlan): number {
  if (plan.clusters.length === 0 || plan.fix !== undefined) return 0;
  return USUAL.cluster + USUAL.heartbeat + (findUnseenHarm(plan) === null ? 0 : NODE_MONITOR_SECONDS);
}

function countHosts({ ends }: SteppedPlan): number {
  return ends?.before.hosts.size ?? 0;
}
