import type { RunOutcome } from "#apply/engine/index.js";
import type { HookCommand } from "./command-words.js";
import type { ProgramEnd } from "./run-program-of-operator.js";

/** The messages about hooks and webhooks. */
export const say = {
  /** A hook's outcome and the end of its output, for the journal. Its arguments may be secrets. */
  hookEnded: (command: HookCommand, phase: number, end: ProgramEnd): string => {
    const said = "output" in end ? end.output.trim() : "";
    return `phase ${phase}: \`${command[0]}\` ${describeEnd(end)}${said === "" ? "" : `; output: ${said}`}`;
  },
  /** Why a phase does not begin. */
  hookRefused: (command: HookCommand, end: ProgramEnd): string => `\`${command[0]}\` ${describeEnd(end)}`,
  webhookFailed: (host: string, why: string): string =>
    `Could not post an update to the webhook at \`${host}\`: ${why}. The run was not affected.`,
  webhookAwaited: (host: string): string => `the answer of the webhook at \`${host}\``,
  webhookLate: (): string => "no answer by the end of the run",
  runBegan: (run: string): string => `Run ${run} has started.`,
  runResumed: (run: string): string => `Run ${run} is being resumed or rolled back.`,
  runActive: (run: string): string => `Run ${run} is changing the network.`,
  runDecided: (run: string, phase: number, decision: "confirm" | "take-back"): string =>
    `Run ${run} is ${decision === "confirm" ? "confirming" : "rolling back"} phase ${phase}.`,
  runEnded: (run: string, outcome: RunOutcome["kind"]): string =>
    `Run ${run} ${ENDINGS[outcome]}.${outcome === "done" ? "" : ` See \`pointsman status ${run}\`.`}`,
} as const;

const ENDINGS: Readonly<Record<RunOutcome["kind"], string>> = {
  done: "is done",
  "rolled-back": "was rolled back",
  kept: "has stopped, and its confirmed phases remain",
  "rollback-incomplete": "could not be fully rolled back, and needs repair",
  unknown: "has stopped, and its outcome is unknown",
  refused: "was refused, and changed nothing",
  "taken-over": "was taken over by another process",
  locked: "changed nothing, because another run holds the fleet",
  left: "was interrupted, and must be resumed or rolled back",
};

function describeEnd(end: ProgramEnd): string {
  switch (end.kind) {
    case "ended":
      return `exited ${end.code}`;
    case "killed":
      return `was killed by ${end.signal}`;
    case "timed-out":
      return `timed out after ${end.afterMs / 1000} s`;
    case "not-started":
      return `could not be started (${end.why})`;
  }
}
