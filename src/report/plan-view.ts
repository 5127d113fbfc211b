import type { Finding } from "#checks/index.js";
import type { Verdict } from "#dataplane/index.js";
import type { HostId, ServicePort } from "#model/index.js";
import type { Witness } from "#prove/index.js";

/** A plan as reports show it: what a plan file says of itself. */
export interface PlanView {
  readonly fleet: string;
  readonly from: string;
  readonly to: string;
  readonly result: "proved" | "nothing-to-do";
  readonly strategy: string | null;
  readonly assumptions: readonly string[];
  /** Missing in a plan file from before there were any. */
  readonly caveats?: readonly CaveatView[];
  readonly clusters: readonly ClusterView[];
  readonly hosts: readonly HostView[];
  /** Facts that hosts hold only while the change runs. */
  readonly helpers: readonly HelperView[];
  readonly phases: readonly PhaseView[];
  /** Commands of IPv6, which come with the last step of their host; missing where none are known. */
  readonly ipv6?: readonly Ipv6View[];
  /** The host that the operator works from; null or missing: none of the fleet. */
  readonly operator?: string | null;
  /** The configuration files that say otherwise after the change; missing: none are known. */
  readonly files?: readonly ChangedFileView[];
  readonly digest: string;
}

/** What the headline does not cover, as one sentence. */
export interface CaveatView {
  readonly kind:
    | "distribution"
    | "restart"
    | "setting"
    | "known-setting"
    | "unmodelled"
    | "freed"
    | "quorum"
    | "packet-filter"
    | "rules"
    | "outside"
    | "measured"
    | "unused-route"
    | "by-hand"
    | "ipv6"
    | "way-back";
  readonly message: string;
}

/** The IPv6 of a host: commands there and back. */
export interface Ipv6View {
  readonly host: string;
  readonly commands: readonly string[];
  readonly revert: readonly string[];
}

/** A helper stage. */
export interface HelperView {
  readonly kind: string;
  readonly host: string;
  readonly why: string;
}

/** A cluster by its members. */
export interface ClusterView {
  readonly name: string;
  readonly servers: readonly string[];
  readonly agents: readonly string[];
}

/** How a host is reached and what keeps its configuration. */
export interface HostView {
  readonly name: string;
  readonly role: string;
  readonly os: string;
  readonly ssh: string | null;
  /** Nobody logs in to it: a person does its steps. */
  readonly device?: true;
}

/** A configuration file of a host that changes, by the digests of its texts. */
export interface ChangedFileView {
  readonly host: string;
  readonly dialect: string;
  /** In the tree. */
  readonly path: string;
  /** On the host; null where nothing says it. */
  readonly at: string | null;
  /** null: it is not there. */
  readonly before: string | null;
  readonly after: string | null;
}

/** One phase. */
export interface PhaseView {
  readonly steps: readonly StepView[];
  readonly gate: {
    readonly consecutive: number;
    readonly settleSeconds: number;
    readonly timeoutSeconds: number;
  };
  readonly proof: {
    readonly states: string;
    readonly flows: number;
    readonly classes: number;
    readonly walks: number;
  };
  readonly expected: readonly ExpectedFlowView[];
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
  /** What of the operation itself is told: whether a service starts again by it. */
  readonly operation?: { readonly kind: string; readonly isRestart?: boolean };
  readonly helper?: { readonly place: number; readonly does: "make" | "unmake" };
}

/** What the gate of a phase expects of a flow. */
export interface ExpectedFlowView {
  readonly from: string;
  readonly to: string;
  readonly count?: number | undefined;
  readonly during: readonly Verdict[];
  readonly after: readonly Verdict[];
}

/** Why there is no plan. */
export interface NoPlanView {
  readonly result: "refused" | "impossible" | "unknown" | "gave-up";
  readonly from: string;
  readonly to: string;
  readonly why: string;
  readonly findings: readonly Finding[];
  readonly flows: readonly FlowEndsView[];
  readonly tried: readonly TriedView[];
  /** What the two sides have differently and nobody can judge; missing: nothing. */
  readonly caveats?: readonly CaveatView[];
  /** Lines for the fleet file with which there is a plan; missing: none are known. */
  readonly wayOut?: string;
}

/** A flow at both ends of the change. */
export interface FlowEndsView {
  readonly from: HostId;
  readonly to: string;
  /** With full-size packets; missing: with small ones. */
  readonly size?: "full";
  /** A connection to this port; missing: an echo. */
  readonly port?: ServicePort;
  /** The pod of that host which opens it; missing: the host itself. */
  readonly pod?: string;
  /** The host and rule that drop it after the change, or what is not known there. */
  readonly rule?: string;
  readonly before: readonly Verdict[];
  readonly after: readonly Verdict[];
  /** Why an invariant of the fleet wants it otherwise, or null where it is the default one that breaks. */
  readonly why: string | null;
}

/** One strategy that was tried. */
export interface TriedView {
  readonly strategy: string;
  readonly outcome: string;
  readonly why: string | null;
  readonly witnesses: readonly WitnessView[];
  /** What was tried beyond the order of the steps; null where nothing had to be. */
  readonly helped: HelpedView | null;
}

/** What the search for helper stages looked at. */
export interface HelpedView {
  readonly kinds: readonly string[];
  /** Whole changes that were judged. */
  readonly sets: number;
  /** What was looked at in the states of witnesses. */
  readonly proposals: number;
  /** Whether something is left that was not tried. */
  readonly isCut: boolean;
}

/** A witness; where its stages are those of the whole change, each with the command that brought the host there. */
export interface WitnessView extends Witness {
  readonly stages: readonly {
    readonly host: HostId;
    readonly stage: number;
    readonly last?: string | null;
  }[];
}
