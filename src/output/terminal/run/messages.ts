import type { ManualStepsQuestion } from "#apply/engine/index.js";
import type { WaivableStop } from "#model/index.js";
import { quoted, quotedWith } from "#model/text/index.js";

/** A run's terminal prompts and messages. */
export const say = {
  interruptedOnce: (): string =>
    "Interrupted: the run will stop once the current phase is confirmed or rolled back. If the last phase is confirmed, the change stays. To roll back instead, run `pointsman abort` in another terminal, or `pointsman rollback` afterwards. Press Ctrl-C again to exit now; unconfirmed hosts then roll back automatically.",
  interruptedBefore: (): string => "Interrupted: nothing was changed.",
  interruptedTwice: (): string => "Exiting. Rollback timers keep running.",
  hangUp: (): string =>
    "The terminal was closed: the run will stop once the current phase is confirmed or rolled back.",
  watchingLogs: (seconds: number): string =>
    `All phases are confirmed. Watching the service logs for ${seconds} s (\`--log-watch\`) before the final checks. Press Ctrl-C once to skip the wait.`,
  answer: (): string => "your answer",
  mayGoOnQuestion: (host: string): string =>
    `Continue with ${host}? Type \`yes\`, or \`no\` to stop and roll back: `,
  confirmQuestion: (phase: number, seconds: number): string =>
    `Phase ${phase} is applied and tested. Type \`confirm\` within ${seconds} s to keep it, or \`abort\` to roll back: `,
  /** The manual steps, one per line, and the word that confirms they are done. */
  handworkQuestion: ({ phase, way, steps, differs, isAhead }: ManualStepsQuestion): string => {
    if (isAhead)
      return [
        `Log in to the switch and prepare this for phase ${phase}, but do not apply it yet:`,
        ...list(steps),
        "Type `done` when you are ready, or `abort` to stop: ",
      ].join("\n");
    const isBack = way === "back";
    const things = steps.length === 0 ? ["Restore the device's settings from before this phase."] : steps;
    return [
      ...(differs.length === 0 ? [] : ["The connectivity test still fails:", ...list(differs)]),
      isBack ? `Undo the manual steps of phase ${phase}:` : `Manual steps for phase ${phase}:`,
      ...list(things),
      isBack
        ? "Type `done` when you have undone them, or `abort` to leave them in place: "
        : "Type `done` when you have finished, or `abort` to roll back: ",
    ].join("\n");
  },
  answerWanted: (words: string): string => `Please type ${words}.`,
  blastRadius: (radius: string, digest: string | null): string =>
    `Impact: ${radius}.${digest === null ? "" : `\nDigest: ${digest}`}`,
  applyQuestion: (isGuarded: boolean): string =>
    `${isGuarded ? "This plan is guarded, not proved. Apply it?" : "Apply this plan?"} Type \`yes\` or \`no\`: `,
  objection: ({ names, why }: WaivableStop): string => `Objection ${quoted(names)}: ${why}`,
  acceptQuestion: (count: number): string =>
    `Accept ${count === 1 ? "this objection" : `these ${count} objections`}? Type \`yes\` or \`no\`: `,
  digestQuestion: (length: number): string => `To apply, type the first ${length} hex digits of the digest: `,
  drainLoses: (): string =>
    "Warning: `--drain` evicts the pods of each node. Data in their `emptyDir` volumes is lost.",
  reboots: (hosts: readonly string[], drains: boolean): string =>
    `Warning: After the change, the run reboots ${quotedWith(hosts, ", then ")}, which stops all that runs there.${drains ? " Nodes are drained first." : ""}`,
  noSpare: (clusters: readonly string[]): string => {
    const names = quotedWith(clusters, " and ");
    return `Warning: while one server of ${names} is down, etcd loses quorum if another member fails. A server is stopped only while the others are healthy.`;
  },
  noSpareQuestion: (): string => "Type `yes` to accept that etcd has no spare member: ",
  wrongDigest: (): string => "That does not match the digest.",
  eventsLost: (file: string, why: string): string =>
    `Warning: cannot write events to \`${file}\`: ${why}. The run continues.`,
  planChanged: (): string => "The plan file has changed since it was checked.",
  rollbackQuestion: (run: string): string => `Roll back run ${run}? Type \`yes\` or \`no\`: `,
  rollbackUnchecked: (): string =>
    "The run has not finished, so its rollback starts at once, without checks.",
  rollbackForced: (harm: string): string => `Accepted by \`--force\`: ${harm}`,
  wishHeard: (request: "abort" | "confirm", run: string): string =>
    request === "abort"
      ? `Asked run ${run} to stop and roll back.\nNext: Follow it with \`pointsman status ${run}\`.`
      : `Sent the confirmation to run ${run}.\nNext: Follow it with \`pointsman status ${run}\`.`,
  elsewhere: (run: string): string => `Nothing was confirmed: run ${run} is controlled from another machine.`,
  elsewhereHint: (run: string): string =>
    `Confirm it on that machine, or take it over with \`pointsman resume ${run}\`.`,
  wishUnheard: (request: "abort" | "confirm", run: string): string =>
    request === "abort"
      ? `Nothing to abort: run ${run} is not active. Unconfirmed hosts roll back automatically.\nNext: To undo the run, use \`pointsman rollback ${run}\`.`
      : `Nothing to confirm: run ${run} is not active.\nNext: Continue it with \`pointsman resume ${run}\`.`,
} as const;

function list(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  - ${line}`);
}
