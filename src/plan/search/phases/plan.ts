import type {
  Flow,
  Host,
  HostId,
  Operation,
  Recollection,
  Requirement,
  Segment,
  StagedHost,
} from "#model/index.js";
import type { HostRange } from "./constraints.js";
import type { PlacedTemporarySetting } from "./temporary-setting.js";

/** How much of the cluster is stopped during the change; least disruptive first. */
export type Strategy = "live" | "rolling-stop" | "full-stop";

/** One host's whole change: `stages[0]` is the start, `stages[i]` is the state after `operations[i-1]`. */
export interface HostChange {
  readonly host: HostId;
  readonly operations: readonly Operation[];
  readonly stages: readonly Host[];
  /** The temporary settings among them; missing if there are none. */
  readonly helpers?: readonly PlacedTemporarySetting[];
}

/** A step: in this phase the host goes from one stage to a later one. */
export interface Step {
  readonly host: HostId;
  readonly fromStage: number;
  readonly toStage: number;
}

/** Steps that may run in any order or at the same time. */
export interface Phase {
  /** It only prepares a test of the switch, so no strategy stops anything for it. */
  readonly isTrial?: true;
  readonly steps: readonly Step[];
}

/** The requirement on a flow during a phase. `free` still forbids a loop, `any` forbids nothing, and null means not checked. */
export type RequirementOf = (flow: Flow) => Requirement | null;

/** What `plan` asks of the proof: all stages that each host may be in during one phase. */
export interface PhaseQuestion {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly demandOf: RequirementOf;
  /** The requirements never treat hosts that change in this phase as equivalent to hosts that do not. */
  readonly moving: ReadonlySet<HostId>;
  /** The same hosts with the stages of the whole change, because a counterexample must hold beyond this phase. */
  readonly whole: readonly StagedHost[];
}

/** Stages are numbered within the question: 0 is the first stage that the phase allows. */
export interface PhaseCounterexample {
  readonly stages: readonly { readonly host: HostId; readonly stage: number }[];
  /** Widens a host's stages, numbered over the whole change, by those that the flow cannot tell from them. */
  readonly widen?: (range: HostRange) => HostRange;
  /** The cache entries that the counterexample depends on. */
  readonly memories: readonly Recollection[];
  /** Hosts that must be in this phase's stages: in their other stages, the counterexample may not hold. */
  readonly conditions: readonly HostId[];
  /** Hosts that are indistinguishable from those of the counterexample. */
  readonly alike: ReadonlyMap<HostId, readonly HostId[]>;
}

/** The proof's answer, with its details for a proved phase (`P`) and for a counterexample (`W`). */
export type PhaseAnswer<P, W extends PhaseCounterexample> =
  | { readonly kind: "proved"; readonly proof: P }
  | { readonly kind: "hazard"; readonly witness: W }
  | { readonly kind: "unknown"; readonly witness: W }
  | { readonly kind: "gave-up"; readonly why: string };

/** The proof, given to `plan` by its caller. */
export type Prove<P, W extends PhaseCounterexample> = (question: PhaseQuestion) => PhaseAnswer<P, W>;

/**
 * Given a question with all stages of all hosts, returns sets of stages that are likely to break a flow if they coincide. They prove
 * nothing.
 */
export type Foresee = (
  question: Omit<PhaseQuestion, "hosts" | "moving">,
) => readonly (readonly HostRange[])[];

/** A phase with what was proved of it. */
export interface ProvedPhase<P> extends Phase {
  readonly proof: P;
}

/** The outcome of the search for one strategy. */
export type Search<P, W extends PhaseCounterexample> =
  | {
      readonly kind: "proved";
      readonly phases: readonly ProvedPhase<P>[];
      /** The changes that the phases divide up, including any flushes, temporary settings and reorderings that were needed. */
      readonly changes: readonly HostChange[];
      readonly attempts: number;
    }
  /** No order of these operations avoids the witnesses. */
  | {
      readonly kind: "impossible";
      /** The conflicting counterexamples: without any one of them, an order would exist. */
      readonly core: readonly W[];
      /** All counterexamples, the conflicting ones first. */
      readonly witnesses: readonly W[];
      readonly attempts: number;
    }
  | { readonly kind: "unknown"; readonly witness: W; readonly attempts: number }
  | {
      readonly kind: "gave-up";
      readonly why: string;
      /** The counterexamples to the proposals, smallest first. */
      readonly witnesses: readonly W[];
      readonly attempts: number;
    };
