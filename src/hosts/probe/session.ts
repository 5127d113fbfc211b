import type { HostAnswer, HostId, HostSession, Result } from "#model/index.js";

/** A shell on a host; it needs no privilege. */
export type ProbeSession = Pick<HostSession, "run" | "close">;

/** The session of a host, opened where it is not; `why` in words where there is none. Never throws. */
export type SessionOf = (host: HostId) => Promise<Result<ProbeSession, { readonly why: string }>>;

/** Why a command has no answer of the host, in words; null where it ended. */
export function whyNoAnswer(answer: Exclude<HostAnswer, { readonly kind: "ended" }>): string {
  switch (answer.kind) {
    case "timed-out":
      return `no answer within ${Math.ceil(answer.afterMs / 1000)} s`;
    case "lost":
      return `the session was lost: ${answer.why}`;
    case "unreachable":
      return `no session: ${answer.why}`;
  }
}
