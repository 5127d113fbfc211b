import type { Cluster } from "#model/index.js";
import type { ChangedFile, GuardedStep } from "#plan/file/index.js";
import type { ClaimedBatches } from "#plan/search/index.js";
import type { SwitchStep } from "#plan/steps/index.js";

/** What gaps are derived from. A plan file holds all of it, so `plan`, `prove` and `apply` find the same ones. */
export interface PlannedSteps extends ClaimedBatches {
  /** Only their names and members count, because a plan file stores nothing else about them. */
  readonly clusters: readonly Cluster[];
  readonly files: readonly ChangedFile[];
  readonly guarded?: readonly GuardedStep[];
  readonly switchSteps?: readonly SwitchStep[] | undefined;
}
