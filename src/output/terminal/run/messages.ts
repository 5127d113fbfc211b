import { quotedWith } from "#model/text/index.js";

export function interruptedOnce(): string {
  return "Interrupted: the run stops after this gate. It first confirms or takes back the current phase; after the last one, it only finishes its checks. Press Ctrl-C again to leave at once: what is armed then stays armed, and its hosts take it back by themselves.";
}

export function interruptedBefore(): string {
  return "Interrupted: nothing was changed yet, and nothing will be.";
}

export function interruptedTwice(): string {
  return "Leaving. What is armed stays armed.";
}

export function hangUp(): string {
  return "The terminal is gone: the run stops after this gate. It first confirms or takes back the current phase.";
}

export function watchingLogs(seconds: number): string {
  return `Every phase is confirmed, and no host takes the change back by itself any more. The run now watches the logs for ${seconds} s, then checks the cluster and the network once more. One Ctrl-C ends the watch early and goes on to that check; \`--log-watch SECONDS\` sets its length.`;
}

export function mayGoOnQuestion(host: string): string {
  return `Go on with \`${host}\`? yes, or no to stop here and take the phase back: `;
}

export function confirmQuestion(phase: number, seconds: number): string {
  return `Phase ${phase} is switched and measured. Type \`confirm\` within ${seconds} s to keep it, \`abort\` to take everything back: `;
}

/** What to do by hand, one line for each thing, and the word that says it is done. */
export function handworkQuestion({
  phase,
  way,
  steps,
  differs,
}: {
  readonly phase: number;
  readonly way: "there" | "back";
  readonly steps: readonly string[];
  readonly differs: readonly string[];
}): string {
  const isBack = way === "back";
  const things = steps.length === 0 ? ["Give the device the settings that it had before this phase."] : steps;
  return [
    ...(differs.length === 0 ? [] : ["The measurement still differs:", ...list(differs)]),
    isBack ? `To take back by hand what was done in phase ${phase}:` : `To do by hand in phase ${phase}:`,
    ...list(things),
    isBack
      ? "Type `done` when you have undone all of it, `abort` to leave it: "
      : "Type `done` when you have finished, `abort` to take everything back: ",
  ].join("\n");
}

function list(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  - ${line}`);
}

export function answerWanted(words: string): string {
  return `Expected ${words}.`;
}

export function blastRadius(radius: string, plan: string): string {
  return `This changes ${radius}.\nPlan ${plan}.`;
}

export function digestQuestion(length: number): string {
  return `Type the first ${length} characters of the digest, after \`sha256:\`, to begin: `;
}

export function drainLoses(): string {
  return "`--drain` evicts the pods of each node, and what they keep in `emptyDir` volumes is lost.";
}

export function noSpare(clusters: readonly string[]): string {
  const names = quotedWith(clusters, " and ");
  return `No second member may fail meanwhile: while one server is away, etcd of ${names} has a bare majority. A server is taken away only while the others are well.`;
}

export function noSpareQuestion(): string {
  return "Type `yes` to run without a member to spare: ";
}

export function wrongDigest(): string {
  return "That is not the beginning of the digest.";
}

export function eventsLost(file: string, why: string): string {
  return `Events are no longer written to \`${file}\`: ${why}. The run goes on.`;
}

export function planChanged(): string {
  return "Expected the plan that was checked, found that the file has changed meanwhile.";
}

export function rollbackQuestion(run: string): string {
  return `Take run ${run} back entirely, with the files that it wrote? yes or no: `;
}

export function wishHeard(wish: "abort" | "confirm", run: string): string {
  return wish === "abort"
    ? `Run ${run} is asked to take everything back. \`pointsman status ${run}\` shows its progress.`
    : `Run ${run} has its confirmation. \`pointsman status ${run}\` shows its progress.`;
}

export function wishUnheard(wish: "abort" | "confirm", run: string): string {
  return wish === "abort"
    ? `Nobody works on run ${run}, so this has no effect. \`pointsman rollback ${run}\` takes it back; a host that is not confirmed does so by itself.`
    : `Nobody works on run ${run}, so this has no effect. \`pointsman resume ${run}\` finishes it.`;
}
