import type { HostReach, HostSession, Result, Unreachable } from "#model/index.js";

/** What a session is for; see `HostReach`. */
export type Purpose = Parameters<HostReach["open"]>[1];

/** Which connection a session for changes gets; see `HostReach`. */
export type ConnectionUse = NonNullable<Parameters<HostReach["open"]>[2]>;

/** The result of opening a session. */
export type Opened<S = HostSession> = Result<S, Unreachable>;

/**
 * A transport and its sessions. A probe session is shared: `open` returns the live one, and reopens it if it was lost or closed. A
 * change session gets a new connection on each `open`, so that a confirmation proves the host is reachable, or reuses the existing one
 * if it may be `kept`. The caller that opened it closes it.
 */
export interface Reach extends HostReach {
  /** Closes every session that is open. Idempotent; `open` works again afterwards. */
  readonly close: () => Promise<void>;
}
