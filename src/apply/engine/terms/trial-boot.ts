import type { HostId } from "#model/index.js";
import type { ClusterBatch } from "./cluster-batch.js";

/** A host that boots from its new files after the last phase, under a timer that would boot the old ones. */
export interface TrialBoot {
  readonly host: HostId;
  /** Set for a node: its cluster, with the host as the only restart. It is drained first. */
  readonly turn?: ClusterBatch;
}

/** A server may take ten minutes to boot. */
const REBOOT_SECONDS = 900;

/** How long a host may take to reach its init system, and how long its timer runs from then on. */
export function rebootSecondsOf({ rebootSeconds }: { readonly rebootSeconds?: number }): number {
  return rebootSeconds ?? REBOOT_SECONDS;
}
