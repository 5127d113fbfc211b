import type { Host } from "./host.js";
import type { HostId } from "./identifiers.js";
import type { Operation } from "./operation.js";

/** One host with the states that it may be in: one for a snapshot, several while a change is under way. */
export interface StagedHost {
  readonly id: HostId;
  /** At least one. */
  readonly stages: readonly Host[];
  /** How it reached them; without this, no host remembers anything about it. */
  readonly way?: StagedWay;
}

/** The stages that it has left, the oldest first, and those that it may be in. */
export function everyStage({ stages, way }: StagedHost): readonly Host[] {
  return way === undefined || way.left.length === 0 ? stages : [...way.left, ...stages];
}

/** How a host reached the stages that it may be in, and how it continues. */
export interface StagedWay {
  /** Of the whole change: operation i, counted from 1, leads from stage i-1 to stage i. */
  readonly operations: readonly Operation[];
  /** If several commands lead to one stage: all of them. `operations` then has the last of each. */
  readonly rounds?: readonly (readonly Operation[])[];
  /** The stages before those that it may be in, oldest first. */
  readonly left: readonly Host[];
  /** The stage in which it began each phase so far, this one included; stages are numbered from 0 over the whole change. */
  readonly starts: readonly number[];
  /**
   * Its announcement in a stage has already been received, as in later phases; if missing, others may hold what it announced earlier in
   * this phase.
   */
  readonly isHeardAtOnce?: true;
}
