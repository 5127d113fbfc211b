import type { HostId } from "#model/index.js";

/** Who is at work on a host between two readings: a proved or guarded step or its rollback, a trial boot, or none of these. */
export type Actor = "others" | "proved" | "guarded" | "boot";

/** What the hosts are to be at the end: changed by all phases, by only some of them, or by none. */
export type AuditGoal = "done" | "kept" | "rolled-back";

/** What the audit says of one host, in sentences. */
export interface HostFindings {
  /** Each rules out the goal. */
  readonly faults: readonly string[];
  /** What others have changed, and what could not be compared. */
  readonly remarks: readonly string[];
}

/** Keeps the readings of each host's whole network, also for a later controller, and compares them. */
export interface HostAudit {
  /** Forgets all readings. The next ones show the hosts before the run. */
  readonly begin: () => void;
  /** Takes the host's answer to `network`, or null if there is none. `next` is at work from now on. */
  readonly record: (host: HostId, answer: string | null, next: Actor) => void;
  /** The hosts whose readings have shown a lower MTU since the last call. */
  readonly takeNarrowed: () => readonly HostId[];
  readonly hasRead: (host: HostId) => boolean;
  readonly judge: (host: HostId, goal: AuditGoal) => Promise<HostFindings>;
}
