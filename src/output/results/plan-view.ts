import type { Finding } from "#checks/index.js";
import { hostId } from "#model/index.js";
import type { Caveat, PlanFile, PlanFilePhase } from "#plan/file/index.js";
import { listRunSteps, type RunStep, type Ways } from "#plan/file/index.js";
import type { BrokenFlow, PlanCounterexample, TriedStrategy } from "#plan/planner/index.js";
import type { ChangedLine, Guide } from "#plan/review/index.js";
import type { Objection } from "#verdict/index.js";

/** A plan as reports show it: its plan file, without what only the proof needs. */
export interface PlanView
  extends Omit<
    PlanFile,
    "schemaVersion" | "tool" | "invariants" | "network" | "unmodelled" | "phases" | "hosts"
  > {
  readonly ends?: Ways["ends"];
  /** It is shown for a run that ends with trial boots. */
  readonly hasBoots?: boolean;
  readonly hosts: readonly HostView[];
  readonly phases: readonly PhaseView[];
}

/** `service`: the service that runs its cluster node; missing if unknown. */
export type HostView = PlanFile["hosts"][number] & { readonly service?: string | undefined };

/** One phase. */
export interface PhaseView extends Omit<PlanFilePhase, "steps"> {
  readonly steps: readonly RunStep[];
}

/** A plan with the steps that follow from its operations. The lines stored in its file are never shown. */
export function viewPlan(plan: PlanFile, ways: Ways): PlanView {
  const steps = listRunSteps(plan, ways);
  const phases = plan.phases.map((phase, index) => ({ ...phase, steps: steps[index] ?? [] }));
  const hosts = plan.hosts.map((host) => ({
    ...host,
    service: ways.ends.before.hosts.get(hostId(host.name))?.owners?.service ?? undefined,
  }));
  return { ...plan, hosts, phases, ends: ways.ends };
}

/** Why there is no plan. */
export interface NoPlanView {
  readonly result: "refused" | "impossible" | "unknown" | "gave-up";
  readonly from: string;
  readonly to: string;
  readonly why: string;
  /** All that stand. */
  readonly objections: readonly Pick<Objection, "name" | "leadsTo" | "why" | "isWaivable">[];
  readonly findings: readonly Finding[];
  readonly flows: readonly BrokenFlow[];
  readonly tried: readonly TriedStrategy[];
  /** Differences between the two sides that cannot be evaluated, if any. */
  readonly caveats?: readonly Caveat[];
  /** The changed lines of the hosts' files that are not modelled; missing: none. */
  readonly unmodelledLines?: readonly ChangedLine[];
  /** `--guarded` would give a plan. */
  readonly isGuardable?: true;
  /** The programs without which the firewalls of hosts were not read, if any. */
  readonly missingTools?: readonly string[];
  /** Lines for the fleet file that would make a plan possible, if any are known. */
  readonly wayOut?: string;
  /** What the operator can do instead, if known. */
  readonly guide?: Guide;
}

/** A counterexample. If its stages are those of the whole change, each includes the command that led to it. */
export type CounterexampleView = Omit<PlanCounterexample, "conditions" | "state">;
