import type {
  Exits,
  Flow,
  Host,
  HostId,
  Recollection,
  Requirement,
  Segment,
  StagedHost,
  WorkMeter,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { ClusterFlows, ConnectionsOf, FleetClasses, Hop, Verdict } from "#simulate/dataplane/index.js";

/** One phase to prove: every host in any of its stages, independently of the others. */
export interface PhaseProblem {
  /**
   * All hosts of the fleet; a host that does not change in this phase has one stage. Each `way` has the host's history, which caches
   * remember.
   */
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
  /**
   * The requirement on a flow from any host to any owned address (except 127.0.0.0/8), or null if it is not checked. Must be
   * deterministic.
   */
  readonly demandOf: (flow: Flow) => Requirement | null;
  /** Whether a flow may be lost while a host that it depends on is in a cutover. By default none may. */
  readonly mayPause?: (flow: Flow) => boolean;
  /** The hosts that have commands which no flow to an address can meet, each with the stages that stand for all. By default none. */
  readonly stagesFor?: (to: Ip) => ReadonlyMap<HostId, readonly number[]>;
  /** Destinations that no host owns; each represents all addresses in the same prefixes. */
  readonly outside?: readonly Ip[];
  /** Also checks flows with full-size packets; needed if MTUs differ. */
  readonly isSized?: boolean;
  /** Also checks connections to these ports; needed if hosts have rules. */
  readonly connectionsOf?: ConnectionsOf | null;
  /** Also checks the flows of running pods and to Services. */
  readonly clusterFlows?: ClusterFlows;
  /** Given a ping to an address, returns its sender's flows to the address's host, if that host gives up an address. */
  readonly hostFlowsOf?: (flow: Flow) => readonly Flow[];
  /** Distinctions that the requirements make beyond host state: hosts with different labels are never treated as equivalent. */
  readonly labels: ReadonlyMap<HostId, string>;
  /**
   * Hosts that are equivalent in at least these stages, in the order of `hosts`. Hosts with different labels are still distinguished.
   * Computed here if missing.
   */
  readonly classes?: FleetClasses;
  /** Needs `classes`. */
  readonly crowd?: Crowd;
  /** With a `crowd`, flows that the change has not reached are not walked again. */
  readonly start?: StartResults;
  /** Only checks whether the requirements hold, so a proved flow may list good verdicts that occur in no state. */
  readonly mayOverstate?: boolean;
  /** How many walks may be made before the answer is `gave-up`. */
  readonly maxWalks: number;
  /** The answer is also `gave-up` when this runs out. */
  readonly work?: WorkMeter;
}

/** The hosts before the change, in the order of a phase's, and what becomes of flows there. */
export interface StartResults {
  readonly hosts: readonly (Host | undefined)[];
  /** null if that is not known, or if it may depend on bystanders. Only a flow that leaves the fleet has exits. */
  readonly resultOf: (
    flow: Flow,
  ) => { readonly verdicts: readonly Verdict[]; readonly exits: Exits["exits"] | null } | null;
}

/** The bystanders of a change, and the results that its phases share. All of them must have the same segments and `mayOverstate`. */
export interface Crowd {
  readonly bystanders: ReadonlySet<number>;
  /** So many of them are equivalent that a proof keeps only a few of each class. */
  readonly isLarge: boolean;
  /** Of each host in this phase. Hosts with the same role, in any phase, are equivalent and have the same past and present stages. */
  readonly roles: readonly string[];
  readonly histories: Map<string, number>;
  readonly proved: Map<string, SharedResult>;
  /** Each distinct result once, because there are few for very many situations. */
  readonly results: Map<string, SharedResult>;
}

interface SharedResult extends Pick<ProvedFlow, "losesOnlyInGaps"> {
  readonly verdicts: ReadonlySet<Verdict>;
  readonly walks: number;
}

/** A reachable state in which an invariant breaks: the smallest set of host stages, the flow and its walk. */
export interface Counterexample {
  /** Hosts whose stage matters; every other host may be in any stage. */
  readonly stages: readonly { readonly host: HostId; readonly stage: number }[];
  /** Cache entries left from earlier stages; without them, the counterexample may not hold. */
  readonly memories: readonly Recollection[];
  readonly flow: Flow;
  readonly demand: Requirement;
  readonly verdict: Verdict;
  readonly path: readonly HostId[];
  readonly back: readonly HostId[];
  readonly hops: readonly Hop[];
  /** For each host in the counterexample, the hosts that the proof cannot distinguish from it. They have the same hazard. */
  readonly alike: ReadonlyMap<HostId, readonly HostId[]>;
}

/** The outcomes of one kind of flow (hosts of the same shape fold into one class) over all states of the phase. */
export interface ProvedFlow {
  readonly flow: Flow;
  /** All verdicts over all states and all choices of the kernel, the worst last. */
  readonly verdicts: readonly Verdict[];
  /** It is always delivered while neither end is in a cutover. */
  readonly losesOnlyInGaps?: boolean;
  /** How many flows this one stands for. */
  readonly count: number;
}

export type PhaseProof =
  | {
      readonly kind: "proved";
      readonly flows: readonly ProvedFlow[];
      /** The hosts that suffice for these flows, if bystanders may be left out. */
      readonly sample?: ReadonlySet<HostId>;
      /** The index in `flows` of a flow's kind, or -1. Phases with the same kinds share this function. */
      readonly placeOf: (flow: Flow) => number;
      /** The proved result for a flow in the phase, or null if it was not checked. */
      readonly lookup: (flow: Flow) => ProvedFlow | null;
      readonly effort: Effort;
    }
  | {
      readonly kind: "hazard";
      readonly witness: Counterexample;
      readonly sample?: ReadonlySet<HostId>;
      readonly effort: Effort;
    }
  | { readonly kind: "unknown"; readonly witness: Counterexample; readonly effort: Effort }
  | { readonly kind: "gave-up"; readonly flow: Flow; readonly effort: Effort };

/** What the proof covers and what it took. */
export interface Effort {
  /** Number of states of the phase, in decimal: the product of the numbers of stages. */
  readonly states: string;
  readonly flows: number;
  readonly classes: number;
  readonly walks: number;
}
