import { buildPositions } from "#formats/reading/index.js";
import { type CommandWord, type Redirection, splitCommands } from "#formats/shell/index.js";

/** One simple command of a shell script. */
export interface ScriptCommand {
  /** Unquoted; variables are not expanded. Redirections come last, without those that only discard or join output. */
  readonly words: readonly string[];
  /** From 0. */
  readonly line: number;
  /** The operators around it; `;` for the end of a line. */
  readonly before: string;
  readonly after: string;
}

/** Splits an sh(1) script at its operators; null if a quote is not closed. */
export function splitScript(text: string): readonly ScriptCommand[] | null {
  const { commands, faultAt } = splitCommands(`${text}\n`);
  if (faultAt !== null) return null;
  const { sourceAt } = buildPositions("", text);
  const found: ScriptCommand[] = [];
  for (const { words, redirections, after } of commands) {
    const kept = redirections.filter((each) => !isSilencing(each));
    if (words.length + kept.length === 0) continue;
    found.push({
      words: [
        ...words.map(unquote),
        ...kept.flatMap(({ operator, word }) => [operator.replace(/^[\d&]/, ""), unquote(word)]),
      ],
      line: sourceAt((words[0] ?? kept[0]?.word)?.span[0] ?? 0).line - 1,
      before: found.at(-1)?.after ?? ";",
      after: after.replace(/^\n?$/, ";"),
    });
  }
  return found;
}

function isSilencing({ operator, word }: Redirection): boolean {
  return />&\d/.test(operator) || (operator.endsWith(">") && word?.text === "/dev/null");
}

function unquote(word: CommandWord | null): string {
  return word?.parts.map(({ value }) => value).join("") ?? "";
}
