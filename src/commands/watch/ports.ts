import type { Failure, Fleet, HostId, Result } from "#model/index.js";
import type {
  Baseline,
  BaselinePair,
  Lens,
  RunAnnouncement,
  Shard,
  Sight,
  WatchReading,
} from "#monitor/watch/index.js";

/** The clock of a watch. */
export interface WatchClock {
  /** Since 1970. */
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
  /** Resolves early when the signal comes; never rejects. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** A watch's interface to the hosts of a fleet. Every promise resolves eventually; none rejects. */
export interface WatchedFleet {
  /** The fleet from the last successful read of its file. */
  readonly fleet: () => Fleet;
  /** Reads that file again. */
  readonly reload: () => void;
  /** Logs in if there is no session. Returns the reason for a failure, or null. */
  readonly open: (host: HostId) => Promise<string | null>;
  readonly look: (host: HostId, lens: Lens) => Promise<Result<Sight, string>>;
  readonly measure: (pairs: readonly BaselinePair[]) => Promise<readonly WatchReading[]>;
  /** Builds a baseline from the current state of these hosts. */
  readonly read: (hosts: readonly HostId[], shard?: Shard) => Promise<Result<Baseline, Failure>>;
  readonly close: () => Promise<void>;
}

/** A run of the fleet that is in progress or has ended. */
export interface KnownRun {
  readonly announcement: RunAnnouncement;
  /** The hosts that it has steps for. */
  readonly hosts: readonly HostId[];
  /** null while it is in progress. */
  readonly endedMs: number | null;
  /** Whether it has left every host in a state that it measured. */
  readonly isWhole: boolean;
}

/** The runs that are in progress or ended after this time. Never throws. */
export type RunsSince = (sinceMs: number) => readonly KnownRun[];
