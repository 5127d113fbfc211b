import { type RunWatch, sayOfRun } from "#output/terminal/index.js";

/** A way to talk to the operator. */
export interface Prompt {
  /** Reads a one-line answer; null if there is none. */
  readonly ask: (question: string) => Promise<string | null>;
  readonly say: (text: string) => void;
}

/** The prompt of a run, which makes room on its screen. */
export function promptOf(watch: Pick<RunWatch, "ask" | "progress">): Prompt {
  return { ask: (question) => watch.ask(question), say: watch.progress.say };
}

/** Asks until the answer is one of the two words. No answer means no. */
export async function askYesOrNo(question: string, { ask, say }: Prompt): Promise<boolean> {
  for (;;) {
    const answer = (await ask(question))?.toLowerCase() ?? "no";
    if (answer === "yes" || answer === "no") return answer === "yes";
    say(sayOfRun.answerWanted("`yes` or `no`"));
  }
}
