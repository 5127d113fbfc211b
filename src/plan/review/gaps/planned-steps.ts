import type { Cluster, Snapshot } from "#model/index.js";
import type { ChangedFile, HostIpv6 } from "#plan/file/index.js";
import type { HostChange, Phase, Strategy } from "#plan/search/index.js";

/** What gaps are derived from. A plan file holds all of it, so `plan`, `prove` and `apply` find the same ones. */
export interface PlannedSteps {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
  readonly strategy: Strategy;
  /** Only their names and members count: a plan file has no more of them. */
  readonly clusters: readonly Cluster[];
  readonly files: readonly ChangedFile[];
  readonly ipv6?: readonly HostIpv6[] | undefined;
}
