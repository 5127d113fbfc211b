import type { Finding } from "#checks/index.js";
import type { SettingsStep } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { Caveat, PlanFile, PlanFilePhase } from "#plan/file/index.js";
import type { BrokenFlow, PlanWitness, TriedStrategy } from "#plan/planner/index.js";
import type { ChangedLine, Guide } from "#plan/review/index.js";

/** A plan as reports show it: its plan file, without what only the proof needs. */
export interface PlanView
  extends Omit<
    PlanFile,
    "schemaVersion" | "tool" | "invariants" | "network" | "unmodelled" | "phases" | "hosts"
  > {
  /** `service`: what runs its node of a cluster; missing: not known. */
  readonly hosts: readonly (PlanFile["hosts"][number] & { readonly service?: string })[];
  readonly phases: readonly PhaseView[];
}

/** One phase. */
export interface PhaseView extends Omit<PlanFilePhase, "steps"> {
  readonly steps: readonly StepView[];
}

/** One host's step. */
export interface StepView {
  readonly host: string;
  readonly operations: readonly OperationView[];
  readonly revert: readonly string[];
}

/** One command; where it makes or unmakes a helper stage, the place of that in the plan's list. */
export interface OperationView {
  readonly command: string;
  /** What of the operation itself is told: whether a service starts again by it, and its addresses. Commands of IPv6 have none. */
  readonly operation?: {
    readonly kind: string;
    readonly ip?: IPv4;
    readonly oldIp?: IPv4;
    readonly isRestart?: boolean;
    readonly settings?: SettingsStep;
  };
  readonly helper?: { readonly place: number; readonly does: "make" | "unmake" };
}

/** Why there is no plan. */
export interface NoPlanView {
  readonly result: "refused" | "impossible" | "unknown" | "gave-up";
  readonly from: string;
  readonly to: string;
  readonly why: string;
  readonly findings: readonly Finding[];
  readonly flows: readonly BrokenFlow[];
  readonly tried: readonly TriedStrategy[];
  /** What the two sides have differently and nobody can judge; missing: nothing. */
  readonly caveats?: readonly Caveat[];
  /** The changed lines of the hosts' files that are not modelled; missing: none. */
  readonly unmodelledLines?: readonly ChangedLine[];
  /** Lines for the fleet file with which there is a plan; missing: none are known. */
  readonly wayOut?: string;
  /** What a person can do instead; missing: nothing is known. */
  readonly guide?: Guide;
}

/** A witness; where its stages are those of the whole change, each with the command that brought the host there. */
export type WitnessView = Omit<PlanWitness, "conditions" | "state">;
