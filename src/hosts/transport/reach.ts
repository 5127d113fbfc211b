import type { HostReach, HostSession, Result, Unreachable } from "#model/index.js";

/** What a session is for; see `HostReach`. */
export type Purpose = Parameters<HostReach["open"]>[1];

/** What opening answers. */
export type Opened<S = HostSession> = Result<S, Unreachable>;

/**
 * A reach with its sessions. A probe session is shared: `open` gives the one that lives, and opens it anew once it was lost or closed. A
 * change session has a connection of its own at each `open`, so that a confirmation proves the way to the host, or, where it may be `kept`, goes
 * over the one that is there; whoever opened it closes it.
 */
export interface Reach extends HostReach {
  /** Closes every session that is open. Idempotent; `open` works again afterwards. */
  readonly close: () => Promise<void>;
}
