import type { HostId } from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import type { RunPhase, RunProgram } from "./run-program.js";

/** What a run requires and waits for. It follows from the stored program, and is not stored itself. */
export interface RunRules {
  /** The cluster must be healthy before the run, and its nodes and pods are waited for. */
  readonly needsHealthyCluster: boolean;
  /** etcd must have its quorum whenever its services run. */
  readonly needsQuorum: boolean;
  /** The network must be as the plan expects before the first phase. Without it, the checks of a working network are skipped too. */
  readonly needsBaseline: boolean;
  /** Hosts that do not answer, and that the run does not change, are left out of it. */
  readonly toleratesSilentHosts: boolean;
  /** Between two phases, the cluster's services are running, are being started again, or stay stopped. */
  readonly betweenPhases: "running" | "starting" | "stopped";
  /** Hosts flush their caches before the last tests, since an old entry may hide harm until it expires. A fix has done so at each gate. */
  readonly resolvesAfresh: boolean;
}

/** What one phase requires and waits for. */
export interface PhaseRules {
  /** Guarded phases and trials run with the cluster up, whatever the strategy of the run. */
  readonly strategy: Strategy;
  /** The cluster, stopped for the phases before, is started before this one. */
  readonly startsCluster: boolean;
  /** What it waits for before it begins: nothing, healthy etcd members, or a majority without the hosts that may go down. */
  readonly clearance: "none" | "members" | "majority";
  /** No proof says which hosts go down or which server holds an address, so it may be any. */
  readonly mayLoseAnyHost: boolean;
  /** `guarded` also reads the hosts' real state, before and after, and runs the operator's checks. */
  readonly gate: "probes" | "guarded";
  /**
   * All hosts flush their caches before the gate. Wrong ARP entries, redirects and path MTUs outlast an outage. So does an old MAC
   * address whose announcement a switch port has dropped.
   */
  readonly flushesCaches: boolean;
  /** Its hosts must stay healthy for a while, because others follow without a proof. */
  readonly soaks: boolean;
}

const BETWEEN_PHASES = { live: "running", "rolling-stop": "starting", "full-stop": "stopped" } as const;

/** The rules of a whole run. */
export function rulesOfRun({ fix, isOfRoutes, strategy }: RunProgram): RunRules {
  const startsFromWorkingNetwork = fix === undefined;
  return {
    needsHealthyCluster: startsFromWorkingNetwork,
    needsQuorum: fix?.keepsQuorum ?? true,
    needsBaseline: startsFromWorkingNetwork,
    toleratesSilentHosts: !startsFromWorkingNetwork,
    betweenPhases: BETWEEN_PHASES[strategy],
    resolvesAfresh: startsFromWorkingNetwork && isOfRoutes !== true,
  };
}

/** The rules of one phase of a run. */
export function rulesOfPhase(program: RunProgram, phase: RunPhase): PhaseRules {
  const isGuarded = phase.isGuarded === true;
  const isFix = program.fix !== undefined;
  const [first, second] = program.phases.filter((each) => each.isGuarded);
  const isFirstGuarded = first?.number === phase.number;
  const usualClearance = program.strategy === "live" && !isGuarded ? "members" : "majority";
  return {
    strategy: isGuarded || phase.isTrial ? "live" : program.strategy,
    startsCluster: isFirstGuarded && program.strategy === "full-stop",
    clearance: isFix ? "none" : usualClearance,
    mayLoseAnyHost: isGuarded,
    gate: isGuarded ? "guarded" : "probes",
    flushesCaches: isFix || phase.steps.some(({ atSwitch }) => atSwitch !== undefined),
    soaks: isFirstGuarded && second !== undefined,
  };
}

/** Whether a phase activates something without a proof. Among the proved phases, that is a firewall's opening, pools or names. */
export function hasGuardedSteps({ isGuarded, steps }: RunPhase): boolean {
  return isGuarded === true || steps.some(({ guarded }) => guarded !== undefined);
}

/** The addresses that a program may give a host or take away during the run. */
export function listElectedOn(
  { elected = [] }: Pick<RunProgram, "elected">,
  host: HostId,
): readonly string[] {
  return elected.flatMap(({ hosts, addresses }) => (hosts.includes(host) ? addresses : []));
}
