import type { HostAnswer } from "#model/index.js";
import { reasonOf, whyOf } from "../protocol/parse-answers.js";
import type { HostReply } from "../terms/host-reply.js";
import { messages } from "../wording/messages.js";

/** The exit code of a host program that does not know a request. */
export const BAD_USAGE = 64;

/** Whether the shell has not found the host program: POSIX specifies 127; dash and busybox used 2 before. */
export function isMissing(answer: HostAnswer): boolean {
  return answer.kind === "ended" && [127, 2].includes(answer.code);
}

/** sudo(8) exits 1 if it does not run a command, with a message naming itself or the user; the install script never does that. */
export function isRefusedBySudo(answer: HostAnswer): boolean {
  return (
    answer.kind === "ended" && answer.code === 1 && /^(?:sudo(?:-rs)?: |Sorry, user )/m.test(answer.stderr)
  );
}

/** Only the exit codes of the protocol say what the host did: any other one may be that of a shell that was killed in the middle. */
export function replyOf(answer: HostAnswer): HostReply<string> {
  if (answer.kind === "unreachable") return answer;
  if (answer.kind === "lost") return { kind: "unknown", why: messages.answerLost(answer.why) };
  if (answer.kind === "timed-out") return { kind: "unknown", why: messages.answerLate(answer.afterMs) };
  const why =
    whyOf(answer.stdout) || answer.stderr.trim().split("\n").at(-1) || messages.noWords(answer.code);
  if (answer.code === 0) return { kind: "done", value: answer.stdout };
  const reason = reasonOf(answer.stdout);
  if (answer.code === 3 || answer.code === BAD_USAGE)
    return { kind: "refused", why, ...(reason && { reason }) };
  if (answer.code === 4) return { kind: "failed", why };
  return { kind: "unknown", why: messages.strangeCode(answer.code, why) };
}
