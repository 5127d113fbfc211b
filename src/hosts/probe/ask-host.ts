import { TOO_LATE, within } from "#hosts/process/index.js";
import {
  cached,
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

/** The default timeout for opening a session. */
const OPENING_MS = 15_000;

/** A session runs one command at a time, and a command's timeout starts with its turn. This is the longest wait for that turn. */
const QUEUE_MS = 120_000;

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

/** A script and its arguments. */
export interface ScriptQuestion extends Pick<HostCommand, "request"> {
  readonly script: string;
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** The timeout for opening the session. Defaults to 15 s. */
  readonly openingMs?: number;
}

/**
 * Runs a fixed `sh` script on a host. Arguments are passed as positional parameters, never as script text. Never throws and always
 * terminates. If there is no answer, the error gives the reason.
 */
export async function askHost(
  sessionOf: SessionOf,
  host: HostId,
  { script, words, request, timeoutMs, openingMs = OPENING_MS }: ScriptQuestion,
): Promise<Result<ScriptAnswer, NoAnswer>> {
  const command: HostCommand = {
    words: ["sh", "-c", script, "sh", ...words],
    ...(request && { request }),
    timeoutMs,
  };
  try {
    const opened = await within(openingMs, sessionOf(host));
    if (opened === TOO_LATE) {
      const why = `no session within ${openingMs / 1000} s`;
      return err({ why, noSession: { why } });
    }
    if (!opened.ok) return err(withoutSession(opened.error));
    // Transports enforce their own timeout; this guards against one that does not.
    const answer = await within(timeoutMs + QUEUE_MS, opened.value.run(command));
    if (answer === TOO_LATE) return err(whyNoAnswer({ kind: "timed-out", afterMs: timeoutMs + QUEUE_MS }));
    return answer.kind === "ended"
      ? ok({ code: answer.code, stdout: answer.stdout })
      : err(whyNoAnswer(answer));
  } catch (error) {
    return err({ why: errorMessage(error) });
  }
}

/** Sessions for one measurement of many commands: a host that has failed to answer is not waited for again. */
export function giveUpOnSilence(sessionOf: SessionOf): SessionOf {
  const sessions = new Map<HostId, ReturnType<SessionOf>>();
  const open: SessionOf = async (host) => {
    const opened = await within(OPENING_MS, sessionOf(host));
    if (opened === TOO_LATE) return err({ why: `no login within ${OPENING_MS / 1000} s` });
    if (!opened.ok) return opened;
    let silence: HostAnswer | null = null;
    const run = async (command: HostCommand): Promise<HostAnswer> => {
      const answer = silence ?? (await opened.value.run(command));
      if (answer.kind !== "ended") silence = answer;
      return answer;
    };
    return ok({ run, close: () => opened.value.close() });
  };
  return (host) => cached(sessions, host, () => open(host));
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
