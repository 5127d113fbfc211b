import type { Failure, Fleet, HostId, Result } from "#model/index.js";
import type { Lens, RunAnnouncement, Sight, Wanted, WantedPair, WatchReading } from "#monitor/watch/index.js";

/** The time of a watch. */
export interface WatchClock {
  /** Since 1970. */
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
  /** Resolves early when the signal comes; never rejects. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** The hosts of a fleet as a watch asks them. No promise rejects, and each ends. */
export interface WatchedFleet {
  /** As its file was when it could last be read. */
  readonly fleet: () => Fleet;
  /** Reads that file again. */
  readonly reload: () => void;
  /** Logs in where there is no session; why that fails, or null. */
  readonly open: (host: HostId) => Promise<string | null>;
  readonly look: (host: HostId, lens: Lens) => Promise<Result<Sight, string>>;
  readonly measure: (pairs: readonly WantedPair[]) => Promise<readonly WatchReading[]>;
  /** What would be wanted if it were the state that these hosts have now. */
  readonly read: (hosts: readonly HostId[]) => Promise<Result<Wanted, Failure>>;
  readonly close: () => Promise<void>;
}

/** A run of the fleet that is at work, or has ended. */
export interface KnownRun {
  readonly announcement: RunAnnouncement;
  /** Those that it has steps for. */
  readonly hosts: readonly HostId[];
  /** null: it is at work. */
  readonly endedMs: number | null;
  /** Whether it has left every host in a state that it measured. */
  readonly isWhole: boolean;
}

/** The runs that are at work, and those that have ended after this time. Never throws. */
export type RunsSince = (sinceMs: number) => readonly KnownRun[];
