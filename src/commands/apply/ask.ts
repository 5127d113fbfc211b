import type { WaivableStop } from "#model/index.js";
import { wrap } from "#output/results/index.js";
import { type CommandContext, type RunWatch, sayOfRun } from "#output/terminal/index.js";

/** A way to talk to the operator. */
export interface OperatorPrompt {
  /** Reads a one-line answer; null if there is none. */
  readonly ask: (question: string) => Promise<string | null>;
  readonly say: (text: string) => void;
}

/** The prompt of a run, which makes room on its screen. */
export function promptOf(watch: Pick<RunWatch, "ask" | "progress">): OperatorPrompt {
  return { ask: (question) => watch.ask(question), say: watch.progress.say };
}

/** The prompt before a run. Ctrl-C ends the process, which has nothing to put away. */
export function plainPrompt({ terminal }: CommandContext): OperatorPrompt {
  return {
    ask: (question) => terminal.ask(question, new AbortController().signal),
    say: (text) => terminal.write(`${wrap(text, terminal.style)}\n`),
  };
}

/** Lists each stop under the names that `--accept` takes, and asks whether to accept them all. */
export function askToAccept(stops: readonly WaivableStop[], prompt: OperatorPrompt): Promise<boolean> {
  for (const stop of stops) prompt.say(sayOfRun.objection(stop));
  return askYesOrNo(sayOfRun.acceptQuestion(stops.flatMap(({ names }) => names).length), prompt);
}

/** Asks until the answer is one of the two words. No answer means no. */
export async function askYesOrNo(question: string, { ask, say }: OperatorPrompt): Promise<boolean> {
  for (;;) {
    const answer = (await ask(question))?.toLowerCase() ?? "no";
    if (answer === "yes" || answer === "no") return answer === "yes";
    say(sayOfRun.answerWanted("`yes` or `no`"));
  }
}
