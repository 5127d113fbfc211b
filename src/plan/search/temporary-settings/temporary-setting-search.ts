import type { Flow, Host, HostId, LinkName, Requirement, Segment, Snapshot } from "#model/index.js";
import type { HostChange, PhaseCounterexample, Prove } from "../phases/plan.js";
import type { TemporaryKind } from "../phases/temporary-setting.js";
import type { RateFlow } from "../strategies/requirements.js";

/** A flow that fails its requirement, with its walk. */
export interface FlowWalk {
  readonly flow: Flow;
  readonly demand: Requirement;
  readonly verdict: string;
  /** The hosts at which the request arrived, excluding the sender; then the same for the reply. */
  readonly path: readonly HostId[];
  readonly back: readonly HostId[];
  readonly hops: readonly WalkHop[];
}

/** What a host did and by which rule of the kernel. */
export interface WalkHop {
  readonly host: HostId;
  readonly link: LinkName | null;
  readonly decision: string;
  readonly rule: string;
  readonly why: string;
}

/** A counterexample with enough detail to search for temporary settings: its walk, and one fleet state in which it holds. */
export interface WalkedCounterexample extends PhaseCounterexample, FlowWalk {
  /** Every host's stages, from the first to the current one. */
  readonly state: () => { readonly histories: ReadonlyMap<HostId, readonly Host[]> };
  /** Tries another state, for packets that `AskFlow` cannot send, such as those to a machine outside the fleet. */
  readonly failsIn?: (state: readonly Host[]) => boolean;
}

/** Checks one flow in one fleet state, including its cache entries; null if the requirement is met. */
export type AskFlow = (
  state: readonly Host[],
  segments: readonly Segment[],
  asked: Pick<FlowWalk, "flow" | "demand"> & Pick<PhaseCounterexample, "memories">,
) => FlowWalk | null;

/** How temporary settings are found and evaluated. */
export interface TemporarySearch<P, W extends WalkedCounterexample> {
  readonly after: Snapshot;
  /** The kinds that may be used, in any order. */
  readonly kinds: readonly TemporaryKind[];
  /** The requirements and proof for the same start and target with different stages. */
  readonly judge: (changes: readonly HostChange[]) => TemporaryEvaluator<P, W>;
  readonly askFlow: AskFlow;
  /** Hosts with the same class name are equivalent in all stages of the change. */
  readonly classOf: (host: HostId) => string;
}

/** What a change is checked against. */
export interface TemporaryEvaluator<P, W extends PhaseCounterexample> {
  readonly rate: RateFlow;
  readonly prove: Prove<P, W>;
}

/** What the search for temporary settings tried before it found a plan or reported none. */
export interface TemporaryEffort {
  /** The allowed kinds of temporary setting. */
  readonly kinds: readonly TemporaryKind[];
  /** The sets of temporary settings and reorderings for which the whole change was evaluated. */
  readonly sets: number;
  /** The temporary settings and orders that counterexamples suggested and that were checked in the counterexample's state. */
  readonly proposals: number;
  /** Whether the search stopped before trying everything that the counterexamples suggested. */
  readonly isCut: boolean;
}
