/**
 * The state of one change on one host, as the host reports it. `armed`: the rollback timer is running and nothing has changed;
 * `switching`: the forward commands are running; `switched`: they are done; `confirmed`: the timer is off, and files are written or
 * being written; `reverting`; `reverted`: the kernel and the files are as when it was armed; `failed`: the operator must intervene.
 */
export type RecordState =
  "armed" | "switching" | "switched" | "confirmed" | "reverting" | "reverted" | "failed";

/** One record that a host keeps: one change of it in one phase of one run. */
export interface HostRecord {
  /** Letters, digits and `-` alone, such as `20261123T031500Z-3f2a-p1`. */
  readonly id: string;
  readonly state: RecordState;
  /** Whether the host has rebooted since it was armed: if so, its kernel state matches its files and no rollback timer is running. */
  readonly hasRebooted: boolean;
  /** Seconds until the rollback timer fires, or null if none is running. */
  readonly secondsLeft: number | null;
  /** `failed`: some or all of the writes did not happen. */
  readonly persisted: "no" | "yes" | "failed";
  /** The host program's one-line note on it, or empty. */
  readonly note: string;
  /** `no-timer`: it is not finished, and neither a rollback timer nor a running rollback will finish it. */
  readonly reason?: "no-timer";
  /** Its rollback was interrupted, and only its timer would continue that. */
  readonly isStalled?: true;
  /** It is reverted, but its network daemon has read settings that were not active before. The note names one. */
  readonly hasLoaded?: true;
}

/** The status that a host reports. */
export interface HostStatus {
  /** The kernel's boot id, which changes with each boot. */
  readonly bootId: string;
  /** Seconds since its boot. */
  readonly uptimeSeconds: number;
  /** The run that has claimed the host, or null. */
  readonly claim: string | null;
  /** The user and machine that last worked on that run, if the host was asked and knows. */
  readonly holder?: string;
  /** Oldest first. */
  readonly records: readonly HostRecord[];
}
