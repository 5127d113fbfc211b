import type { HostProgram, HostStatus, MeasureCells } from "#apply/engine/index.js";
import type { CollectedSnapshot } from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { HostId, HostReach, LoginFailure, Result, Segment } from "#model/index.js";
import type { PipeTo } from "./systems/copy-system.js";

/** The ways to the hosts of a run, and what is asked of them over those. Nothing of it throws. */
export interface OpenedHosts {
  readonly reach: HostReach;
  readonly sessionOf: SessionOf;
  readonly measure: MeasureCells;
  readonly hostProgram: HostProgram;
  /**
   * What a host says of itself, the host program laid there first where it is missing; an error in words. One that gave no session for probes
   * is not waited for again.
   */
  readonly statusOf: (host: HostId) => Promise<Result<HostStatus, string>>;
  /** The live state of hosts, as a snapshot directory. */
  readonly collect: (hosts: readonly HostId[], segments: readonly Segment[]) => Promise<CollectedSnapshot>;
  /** Leads streams to a host; missing: there is no such way, and systems are on their hosts already. */
  readonly pipeTo?: PipeTo;
  /** The logins that failed when they were last tried. */
  readonly failedLogins?: () => readonly LoginFailure[];
  /** Closes every session. Idempotent. */
  readonly close: () => Promise<void>;
}
