import type { Finding } from "#checks/index.js";
import type { Flow, FlowPort, HostId, LinkName, Snapshot } from "#model/index.js";
import type { Effort } from "#plan/proof/index.js";
import type {
  HostChange,
  PlacedTemporarySetting,
  ProvedPhase,
  Strategy,
  TemporaryEffort,
} from "#plan/search/index.js";
import type { SwitchStep } from "#plan/steps/index.js";
import type { FormattedFlow, Verdict } from "#simulate/dataplane/index.js";
import type { PlanCounterexample, ProvedPhaseProof } from "./proof.js";
import type { MeasuredFlow } from "./rate-measured.js";

/** What was tried for one strategy, without the phases. */
export interface TriedStrategy {
  readonly strategy: Strategy;
  readonly outcome: "proved" | "refused" | "impossible" | "unknown" | "gave-up";
  /** Why it was refused or given up, or null. */
  readonly why: string | null;
  /** The counterexamples that no order avoids, smallest first. */
  readonly witnesses: readonly PlanCounterexample[];
  /** What was tried besides ordering the steps; null if nothing else was needed. */
  readonly helped: TemporaryEffort | null;
}

/** All parts of a change, before its safety is checked. */
export interface NetworkChange {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly changes: readonly HostChange[];
  /** Flows that do not currently behave as modelled. */
  readonly measured: readonly MeasuredFlow[];
}

/** What can be expected of a flow during a phase and when it is over. */
export interface ExpectedFlow {
  readonly from: HostId;
  readonly to: string;
  /** How many flows this one represents: more than one if hosts are equivalent and the fleet is large. */
  readonly count: number;
  readonly during: readonly Verdict[];
  readonly after: readonly Verdict[];
}

/** A proved phase with what its gate expects. */
export interface PlannedPhase extends ProvedPhase<ProvedPhaseProof> {
  readonly expected: readonly ExpectedFlow[];
  /** Missing unless IPv6 was proved. Flows that are `unknown` here were unknown before the change, and are not protected. */
  readonly expectedIpv6?: readonly ExpectedFlow[];
  readonly effort: Effort;
}

/** A flow that works before the change but not after it, and is not exempt. */
export interface BrokenFlow extends Pick<Flow, "keptMtus" | "isService"> {
  readonly from: HostId;
  /** The host's port for a guest that the fleet file does not list; missing if the host itself sends. */
  readonly guest?: LinkName;
  /** An address or a network outside the fleet; for a guest, a description of what it reaches. */
  readonly to: string;
  /** Set for full-size packets; missing for small ones. */
  readonly size?: "full";
  /** The port of a connection; missing for a ping. */
  readonly port?: FlowPort;
  /** The pod on that host that opens the connection; missing if the host itself does. */
  readonly pod?: string;
  /** The host that gives up the address, with that address and the new ones tried; missing if the flow targets the address itself. */
  readonly follows?: NonNullable<FormattedFlow["follows"]>;
  /** The host and rule that drop it after the change, or what is not known there. */
  readonly rule?: string;
  readonly before: readonly Verdict[];
  readonly after: readonly Verdict[];
  /**
   * The reason of the matching invariant, or null for the default invariant. For an unknown flow, the part of the cause that `rule`
   * omits.
   */
  readonly why: string | null;
  /** For traffic that is in use or needed: what to do. `why` then has the whole cause. */
  readonly fix?: string;
  /** For such traffic: its name for `--accept`. Not in JSON output. */
  readonly waiver?: string;
  /** For a flow that leaves the fleet: it loses its route, or a firewall drops it. Not in JSON output. */
  readonly outsideLoss?: "route" | "filter" | "replies";
}

/** How the operator knows a reason against a change. */
interface ObjectionName {
  /** Its kind, such as `broken-flows`. Missing if the table of objections names it. */
  readonly name?: string;
  /** The hosts, ports or files that it is about, if each is an objection of its own. */
  readonly subjects?: readonly string[];
  /** The lines of other programs' files that it is about, as `FILE:LINE`. */
  readonly lines?: readonly string[];
}

/** The answer of `plan`. Only `proved`, `guarded` and `nothing-to-do` are plans. */
export type PlanOutcome =
  | { readonly kind: "nothing-to-do" }
  | {
      readonly kind: "proved";
      readonly change: NetworkChange;
      readonly strategy: Strategy;
      readonly phases: readonly PlannedPhase[];
      /** Settings that hosts have only during the change; empty if ordering the steps is enough. */
      readonly helpers: readonly PlacedTemporarySetting[];
      readonly switchSteps?: readonly SwitchStep[];
      /** How many orders the successful search proposed. */
      readonly attempts: number;
      readonly tried: readonly TriedStrategy[];
    }
  /** Steps without a proof follow the `proved` part, which may be `nothing-to-do`. They are in the plan file. */
  | { readonly kind: "guarded"; readonly proved: PlanOutcome }
  /** A check, the kernel or the default invariant says no to the target itself. */
  | (ObjectionName & {
      readonly kind: "refused";
      readonly why: string;
      readonly findings: readonly Finding[];
      readonly broken: readonly BrokenFlow[];
      /** Hosts with the same label are interchangeable, so `broken` lists the flows of only one. */
      readonly labels?: ReadonlyMap<HostId, string>;
      /** The target with its new firewall rules loaded, if `broken` fails only then. */
      readonly reloaded?: Snapshot;
      /** The strategies that found no order, if that is the reason. */
      readonly tried?: readonly TriedStrategy[];
    })
  | {
      readonly kind: "impossible";
      readonly change: NetworkChange;
      readonly tried: readonly TriedStrategy[];
      readonly advice?: string;
    }
  | (ObjectionName & {
      readonly kind: "unknown";
      readonly why: string;
      readonly flows: readonly BrokenFlow[];
      readonly tried: readonly TriedStrategy[];
    })
  | { readonly kind: "gave-up"; readonly tried: readonly TriedStrategy[]; readonly advice?: string };

/** A change is known to be wrong. */
export type RefusedOutcome = Extract<PlanOutcome, { kind: "refused" }>;

/** The effect of a change is not known. */
export type UnknownOutcome = Extract<PlanOutcome, { kind: "unknown" }>;

/** Either of the two: a reason against a change. */
export type AdverseOutcome = RefusedOutcome | UnknownOutcome;

/** The outcome of a change that is known to be wrong. */
export function refused(why: string, broken: readonly BrokenFlow[] = []): RefusedOutcome {
  return { kind: "refused", why, findings: [], broken };
}

/** The outcome of a change whose effect is unknown: the operator must decide. */
export function unproved(why: string, flows: readonly BrokenFlow[] = []): UnknownOutcome {
  return { kind: "unknown", why, flows, tried: [] };
}

/** The same outcome, with the name of its kind. */
export function named<Outcome extends ObjectionName>(name: string, outcome: Outcome): Outcome {
  return { ...outcome, name };
}

/** The same outcome, as one objection for each subject. */
export function about<Outcome extends ObjectionName>(subjects: readonly string[], outcome: Outcome): Outcome {
  return { ...outcome, subjects: [...new Set(subjects)] };
}
