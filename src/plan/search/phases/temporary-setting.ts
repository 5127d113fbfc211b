import type { HostId, Operation } from "#model/index.js";

/** The kinds of temporary setting that a host can have during a change. */
export const TEMPORARY_KINDS = [
  /** The `promote_secondaries` of a link: a secondary address outlives its primary. */
  "kept-secondaries",
  /** No redirects are sent or taken. */
  "silent-redirects",
  /** Source validation accepts any return route, not only one via the same link. */
  "loose-filter",
  /** An address of the host under another prefix length as well. */
  "both-prefixes",
  /** More specific routes: the old or new next hop for some destinations, a direct route, or a detour via a neighbour. */
  "host-route",
  /** A route by a gateway that no connected prefix of the host covers. */
  "gateway-route",
  /** An additional address for the host in a subnet of the change. */
  "second-address",
  /** The address of a gateway that another host lets go of before the next one takes it. */
  "gateway-address",
  /** A permanent neighbour entry, for when several hosts answer ARP. */
  "pinned-neighbour",
  /** A cache flush, which drops entries about hosts that have since changed. It is never undone. */
  "flush",
] as const;

/** One kind of temporary setting. */
export type TemporaryKind = (typeof TEMPORARY_KINDS)[number];

/** Settings that a host has only during the change: added before its own operations, and removed after those of all hosts. */
export interface TemporarySetting {
  readonly kind: TemporaryKind;
  readonly host: HostId;
  /** In their order; each ends in a stage of its own. */
  readonly make: readonly Operation[];
  /** Removes the settings in reverse order. */
  readonly unmake: readonly Operation[];
  /** What the setting is and why it is needed, as a sentence fragment. */
  readonly why: string;
}

/** A host's operations by index: `operations.slice(from, to)`. */
export interface OperationRange {
  readonly from: number;
  readonly to: number;
}

/** A temporary setting with its position among its host's operations. */
export interface PlacedTemporarySetting extends Omit<TemporarySetting, "kind"> {
  /** `trial`: it serves a test of the switch, and is removed in its host's next step. */
  readonly kind: TemporaryKind | "trial";
  readonly made: OperationRange;
  readonly unmade: OperationRange;
}

/** A temporary setting suggested by a counterexample and not yet placed. Its removal is computed when it is placed. */
export interface TemporaryProposal extends Omit<TemporarySetting, "unmake"> {
  /** The proposal without host-specific names, so that equivalent hosts have proposals of the same shape. */
  readonly shape: string;
}
