import { wordSet } from "#formats/reading/index.js";
import {
  type Command,
  type CommandWord,
  isEmptyCommand,
  splitCommands,
  type WordPart,
} from "#formats/shell/index.js";

/** One command of a shell line, its words unquoted. */
export interface ShellCommand {
  readonly words: readonly string[];
  /** The file that `>` or `>>` writes the output to, or null. */
  readonly target: string | null;
  /** Whether the line continues if the command fails (it is followed by `|| true` or `;`). */
  readonly isTolerated: boolean;
  /** Whether `&&` follows it. */
  readonly isChained?: boolean;
}

/** The system limit is higher, but hand-written lines are never this long, and patterns stay fast on shorter ones. */
export const MAX_LENGTH = 8192;

/**
 * Splits an sh(1) line into commands. Supports quotes, `&&`, `;`, `|| true` and output redirection; `$IFACE` and `${IFACE}` expand to
 * the link's name.
 *
 * @returns a sentence fragment for unsupported syntax (pipes, substitutions, patterns, `if`).
 */
export function parseShell(line: string, iface: string): readonly ShellCommand[] | string {
  if (line.length > MAX_LENGTH) return `the line is longer than ${MAX_LENGTH} characters`;
  const { commands, faultAt } = splitCommands(line);
  const words = commands.flatMap((each) => [...each.words, ...each.redirections.map(({ word }) => word)]);
  const expanded = words.flatMap((word) => word?.parts ?? []).flatMap(findExpanded);
  const unread = expanded[0] ?? (faultAt === null ? undefined : line.charAt(faultAt));
  if (unread !== undefined) return notModelled(unread);
  const isForgiven = endsTolerantly(commands);
  const own = isForgiven ? commands.slice(0, -1) : commands;
  const last = own.findLast((command) => !isEmptyCommand(command));
  const read: ShellCommand[] = [];
  for (const command of own) {
    const after = isForgiven && command === own.at(-1) ? "" : command.after;
    const simple = readCommand({ ...command, after }, iface);
    if (typeof simple === "string") return notModelled(simple);
    const isTolerated = isForgiven || (after === ";" && command !== last);
    if (simple.words.length > 0) read.push({ ...simple, isTolerated, isChained: after === "&&" });
  }
  return read;
}

function notModelled(syntax: string): string {
  return `the shell syntax \`${syntax}\` is not modelled`;
}

const IFACE = /^\$(?:IFACE|\{IFACE\})$/;

/** The character with which a shell would expand or escape something here, other than the link's name. */
function findExpanded({ kind, text }: WordPart): readonly string[] {
  if (kind === "bare") return /[*?[{~]/.exec(text) ?? [];
  return kind === "quoted" || IFACE.test(text) ? [] : [text.charAt(0)];
}

/** Whether `|| true`, `|| :` or `|| exit 0` ends the line. */
function endsTolerantly(commands: readonly Command[]): boolean {
  const last = commands.at(-1);
  return (
    commands.at(-2)?.after === "||" &&
    last?.redirections.length === 0 &&
    ["true", "/bin/true", ":", "exit 0"].includes(last.words.map(({ text }) => text).join(" "))
  );
}

const KEYWORDS = wordSet(
  "if then else fi for while until do done case esac [ [[ test { } ! exec eval . source cd export set unset",
);

/** @returns the operator or the word that is not modelled, if there is one. */
function readCommand(command: Command, iface: string): Pick<ShellCommand, "words" | "target"> | string {
  const odd = command.redirections.find(({ operator }) => !/^[12]?>(?:>|&[12])?$/.test(operator));
  if (odd !== undefined) return odd.operator;
  if (!["", ";", "&&"].includes(command.after)) return command.after;
  const words = command.words.map((word) => expand(word, iface));
  const [name = ""] = words;
  if (KEYWORDS.has(name) || /^\w+=/.test(name)) return name;
  const files = command.redirections
    .filter(({ operator }) => /^1?>+$/.test(operator))
    .map(({ word }) => expand(word, iface));
  return { words, target: files.findLast((file) => file !== "/dev/null") ?? null };
}

function expand(word: CommandWord | null, iface: string): string {
  return word?.parts.map(({ kind, text }) => (kind === "expansion" ? iface : text)).join("") ?? "";
}
