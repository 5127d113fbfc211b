import type { HostId, HostSession, NoSession, Result } from "#model/index.js";

/** A shell on a host; it needs no privilege. */
export type ProbeSession = Pick<HostSession, "run" | "close">;

/** The session of a host, opened where it is not. Never throws. */
export type SessionOf = (host: HostId) => Promise<Result<ProbeSession, NoSession>>;
