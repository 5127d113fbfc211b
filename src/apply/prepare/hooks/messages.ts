import type { HookCommand } from "./command-words.js";
import type { ProgramEnd } from "./run-program-of-operator.js";

/** The messages about hooks and webhooks. */
export const say = {
  /** What became of a hook, with the end of what it said; for the journal. Its arguments may be secrets. */
  hookEnded: (command: HookCommand, phase: number, end: ProgramEnd): string => {
    const said = "output" in end ? end.output.trim() : "";
    return `phase ${phase}: \`${command[0]}\` ${describeEnd(end)}${said === "" ? "" : `; it said: ${said}`}`;
  },
  /** Why a phase does not begin. */
  hookRefused: (command: HookCommand, phase: number, end: ProgramEnd): string =>
    `Expected the program \`${command[0]}\` before phase ${phase} to end with 0, and it ${describeEnd(end)}`,
  webhookFailed: (host: string, event: string, why: string): string =>
    `The webhook at \`${host}\` was not told of \`${event}\`: ${why}. The run goes on.`,
} as const;

function describeEnd(end: ProgramEnd): string {
  switch (end.kind) {
    case "ended":
      return `ended with ${end.code}`;
    case "killed":
      return `was ended by ${end.signal}`;
    case "timed-out":
      return `was ended after ${end.afterMs / 1000} s without an answer`;
    case "not-started":
      return `could not be started (${end.why})`;
  }
}
