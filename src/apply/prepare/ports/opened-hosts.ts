import type { HostProgram, HostStatus, LoginErrors, MeasureCells } from "#apply/engine/index.js";
import type { CollectedSnapshot } from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { Reach, SshReach } from "#hosts/transport/index.js";
import type { HostId, HostReach, LoginFailure, Result, Segment } from "#model/index.js";
import type { PipeTo } from "../systems/copy-system.js";

/** The connections to the hosts of a run, and the queries made over them. None of it throws. */
export interface OpenedHosts {
  readonly reach: HostReach;
  readonly sessionOf: SessionOf;
  readonly measure: MeasureCells;
  readonly hostProgram: HostProgram;
  /**
   * Returns a host's status or an error message, installing the host program first if it is missing. A host that gave no probe session
   * is not waited for again.
   */
  readonly statusOf: (host: HostId) => Promise<Result<HostStatus, string>>;
  /** The live state of hosts, as a snapshot directory. */
  readonly collect: (
    hosts: readonly HostId[],
    segments: readonly Segment[],
    withinMs?: number,
  ) => Promise<CollectedSnapshot>;
  /** Pipes streams to a host. If missing, that is not possible and systems are already on their hosts. */
  readonly pipeTo?: PipeTo;
  /** The logins that failed when they were last tried. */
  readonly failedLogins?: () => readonly LoginFailure[];
  /** The hosts whose last login failed, other than those that are left out. */
  readonly lostLogins?: () => LoginErrors;
  /** From now on, sessions to these hosts fail at once, as their last login did. */
  readonly leaveOut?: (hosts: readonly HostId[]) => void;
  /** The host that this program runs on, if any. */
  readonly thisMachine?: HostId | null;
  /** Whether an ARP entry of a host was pinned to reach another. */
  readonly hasPinned?: ((host: HostId, address: string) => boolean) | undefined;
  /** Missing if the hosts are not reached by SSH. */
  readonly proxyOf?: SshReach["proxyOf"] | undefined;
  /** Closes every session. Idempotent. */
  readonly close: () => Promise<void>;
}

/** The transport below those connections. */
export interface OpenedReach extends Pick<OpenedHosts, "hasPinned" | "proxyOf"> {
  readonly reach: Reach;
  /** The host program's directory on a host, based only on how the host is reached. */
  readonly folderOf: (host: HostId) => string;
  readonly pipeTo: PipeTo;
}
