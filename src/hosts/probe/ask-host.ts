import { TOO_LATE, within } from "#hosts/process/index.js";
import { err, errorMessage, type HostCommand, type HostId, ok, type Result } from "#model/index.js";
import { type SessionOf, whyNoAnswer } from "./session.js";

/** How long a host may take to give a session, unless the caller says otherwise. */
const OPENING_MS = 15_000;

/** What a fixed script printed on a host. */
export interface ScriptAnswer {
  readonly code: number;
  readonly stdout: string;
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
): Promise<Result<ScriptAnswer, string>> {
  const command: HostCommand = { words: ["sh", "-c", script, "sh", ...words], timeoutMs };
  try {
    const opened = await within(openingMs, sessionOf(host));
    if (opened === TOO_LATE) return err(`no session within ${openingMs / 1000} s`);
    if (!opened.ok) return err(`no session: ${opened.error.why}`);
    // A transport keeps time itself; this is for one that does not.
    const answer = await within(timeoutMs + OPENING_MS, opened.value.run(command));
    if (answer === TOO_LATE) return err(whyNoAnswer({ kind: "timed-out", afterMs: timeoutMs + OPENING_MS }));
    return answer.kind === "ended"
      ? ok({ code: answer.code, stdout: answer.stdout })
      : err(whyNoAnswer(answer));
  } catch (error) {
    return err(errorMessage(error));
  }
}
