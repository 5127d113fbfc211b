import { TOO_LATE, within } from "#hosts/process/index.js";
import {
  err,
  errorMessage,
  type HostAnswer,
  type HostCommand,
  type HostId,
  type NoSession,
  ok,
  type Result,
} from "#model/index.js";
import type { SessionOf } from "./session.js";

/** How long a host may take to give a session, unless the caller says otherwise. */
const OPENING_MS = 15_000;

/** What a fixed script printed on a host. */
export interface ScriptAnswer {
  readonly code: number;
  readonly stdout: string;
}

/** Why a script has no answer. */
export interface NoAnswer {
  readonly why: string;
  readonly noSession?: NoSession;
}

/** One script with its arguments as words. */
export interface ScriptQuestion {
  readonly script: string;
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** How long the host may take to give a session; missing: 15 s. */
  readonly openingMs?: number;
}

/**
 * Runs a fixed text of `sh` on a host. The words of the question are its positional parameters and never part of the text. Never throws
 * and always ends; without an answer the error says why.
 */
export async function askHost(
  sessionOf: SessionOf,
  host: HostId,
  { script, words, timeoutMs, openingMs = OPENING_MS }: ScriptQuestion,
): Promise<Result<ScriptAnswer, NoAnswer>> {
  const command: HostCommand = { words: ["sh", "-c", script, "sh", ...words], timeoutMs };
  try {
    const opened = await within(openingMs, sessionOf(host));
    if (opened === TOO_LATE) {
      const why = `no session within ${openingMs / 1000} s`;
      return err({ why, noSession: { why } });
    }
    if (!opened.ok) return err(withoutSession(opened.error));
    // A transport keeps time itself; this is for one that does not.
    const answer = await within(timeoutMs + OPENING_MS, opened.value.run(command));
    if (answer === TOO_LATE) return err(whyNoAnswer({ kind: "timed-out", afterMs: timeoutMs + OPENING_MS }));
    return answer.kind === "ended"
      ? ok({ code: answer.code, stdout: answer.stdout })
      : err(whyNoAnswer(answer));
  } catch (error) {
    return err({ why: errorMessage(error) });
  }
}

function whyNoAnswer(answer: Exclude<HostAnswer, { readonly kind: "ended" }>): NoAnswer {
  switch (answer.kind) {
    case "timed-out":
      return { why: `no answer within ${Math.ceil(answer.afterMs / 1000)} s` };
    case "lost":
      return { why: `the session was lost: ${answer.why}` };
    case "unreachable":
      return withoutSession(answer);
  }
}

function withoutSession(noSession: NoSession): NoAnswer {
  return { why: `no session: ${noSession.why}`, noSession };
}
