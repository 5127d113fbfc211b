import type { HostId, HostSession, NoSession, Result } from "#model/index.js";

/** A shell on a host; it needs no privilege. */
export type ProbeSession = Pick<HostSession, "run" | "close" | "sendsRequests">;

/** Returns a host's session, opening it if necessary. Never throws. */
export type SessionOf = (host: HostId) => Promise<Result<ProbeSession, NoSession>>;
