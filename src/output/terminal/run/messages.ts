import { quotedWith } from "#model/text/index.js";

/** What a run asks and tells at the terminal. */
export const say = {
  interruptedOnce: (): string =>
    "Interrupted: the run stops after this gate. It first confirms or takes back the current phase; after the last one, it only finishes its checks. Press Ctrl-C again to leave at once: what is armed then stays armed, and its hosts take it back by themselves.",
  interruptedBefore: (): string => "Interrupted: nothing was changed yet, and nothing will be.",
  interruptedTwice: (): string => "Leaving. What is armed stays armed.",
  hangUp: (): string =>
    "The terminal is gone: the run stops after this gate. It first confirms or takes back the current phase.",
  watchingLogs: (seconds: number): string =>
    `Every phase is confirmed, and no host takes the change back by itself any more. The run now watches the logs for ${seconds} s, then checks the cluster and the network once more. One Ctrl-C ends the watch early and goes on to that check; \`--log-watch SECONDS\` sets its length.`,
  mayGoOnQuestion: (host: string): string =>
    `Go on with \`${host}\`? yes, or no to stop here and take the phase back: `,
  confirmQuestion: (phase: number, seconds: number): string =>
    `Phase ${phase} is switched and measured. Type \`confirm\` within ${seconds} s to keep it, \`abort\` to take everything back: `,
  /** What to do by hand, one line for each thing, and the word that says it is done. */
  handworkQuestion: ({
    phase,
    way,
    steps,
    differs,
  }: {
    readonly phase: number;
    readonly way: "there" | "back";
    readonly steps: readonly string[];
    readonly differs: readonly string[];
  }): string => {
    const isBack = way === "back";
    const things =
      steps.length === 0 ? ["Give the device the settings that it had before this phase."] : steps;
    return [
      ...(differs.length === 0 ? [] : ["The measurement still differs:", ...list(differs)]),
      isBack ? `To take back by hand what was done in phase ${phase}:` : `To do by hand in phase ${phase}:`,
      ...list(things),
      isBack
        ? "Type `done` when you have undone all of it, `abort` to leave it: "
        : "Type `done` when you have finished, `abort` to take everything back: ",
    ].join("\n");
  },
  answerWanted: (words: string): string => `Expected ${words}.`,
  blastRadius: (radius: string, plan: string): string => `This changes ${radius}.\nPlan ${plan}.`,
  digestQuestion: (length: number): string =>
    `Type the first ${length} characters of the digest, after \`sha256:\`, to begin: `,
  drainLoses: (): string =>
    "`--drain` evicts the pods of each node, and what they keep in `emptyDir` volumes is lost.",
  noSpare: (clusters: readonly string[]): string => {
    const names = quotedWith(clusters, " and ");
    return `No second member may fail meanwhile: while one server is away, etcd of ${names} has a bare majority. A server is taken away only while the others are well.`;
  },
  noSpareQuestion: (): string => "Type `yes` to run without a member to spare: ",
  wrongDigest: (): string => "That is not the beginning of the digest.",
  eventsLost: (file: string, why: string): string =>
    `Events are no longer written to \`${file}\`: ${why}. The run goes on.`,
  planChanged: (): string => "Expected the plan that was checked, found that the file has changed meanwhile.",
  rollbackQuestion: (run: string): string =>
    `Take run ${run} back entirely, with the files that it wrote? yes or no: `,
  wishHeard: (wish: "abort" | "confirm", run: string): string =>
    wish === "abort"
      ? `Run ${run} is asked to take everything back. \`pointsman status ${run}\` shows its progress.`
      : `Run ${run} has its confirmation. \`pointsman status ${run}\` shows its progress.`,
  wishUnheard: (wish: "abort" | "confirm", run: string): string =>
    wish === "abort"
      ? `Nobody works on run ${run}, so this has no effect. \`pointsman rollback ${run}\` takes it back; a host that is not confirmed does so by itself.`
      : `Nobody works on run ${run}, so this has no effect. \`pointsman resume ${run}\` finishes it.`,
} as const;

function list(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  - ${line}`);
}
