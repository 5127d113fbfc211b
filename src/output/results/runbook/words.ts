import { shellQuote, singleQuote } from "#model/text/index.js";
import { CONTROL_CHARACTERS, codeBlock, escapeMarkdown } from "../markdown.js";

const KNOWN_AS_CALL = "$(known_as ";

/** The rule is that of sshd(8), SSH_KNOWN_HOSTS FILE FORMAT. */
const KNOWN_AS = [
  `known_as() { ssh -G -T "$@" | awk '{ s[$1] = $2 } END { h = s["hostname"]; p = s["port"]`,
  `  print (("hostkeyalias" in s) ? s["hostkeyalias"] : p == 22 ? h : "[" h "]:" p) }'; }`,
];

/** Shell text for the name of a host's key. It depends on the SSH config of whoever follows the page, so their `ssh` is asked. */
export function knownAs(destination: string): string {
  return `${KNOWN_AS_CALL}${destination})`;
}

/** Lines that are pasted into a shell. A block defines what it calls, because a rollback may start in a new terminal. */
export function block(lines: readonly string[]): string {
  const definitions = lines.some((line) => line.includes(KNOWN_AS_CALL)) ? KNOWN_AS : [];
  return codeBlock([...definitions, ...lines], "bash");
}

/** Passes a text to a command as a here-document, with a delimiter that does not occur in it. */
export function hereDocument(command: string, lines: readonly string[], end = "EOF"): readonly string[] {
  return lines.some((line) => line.split("\n").includes(end))
    ? hereDocument(command, lines, `${end}F`)
    : [`${command} <<'${end}'`, ...lines, end];
}

/** A sentence and its block; nothing if there are no commands. */
export function section(sentence: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [escapeMarkdown(sentence), block(lines)];
}

/** Gives a command exactly this text as input. Control characters cannot be pasted, and a here-document ends in a line feed. */
export function feedText(command: string, text: string): readonly string[] {
  if (text === "") return [`${command} </dev/null`];
  if (text.endsWith("\n") && text.search(CONTROL_CHARACTERS) < 0)
    return hereDocument(command, text.slice(0, -1).split("\n"));
  const escaped = text
    .replaceAll("\\", "\\\\")
    .replace(CONTROL_CHARACTERS, (character) => octal(character, 4));
  const words = escaped.split(/(?<=\n)/).map((line) => singleQuote(line.replace("\n", "\\n")));
  return ["printf %b \\", ...words.map((word) => `  ${word} \\`), `  | ${command}`];
}

/** A manual step, as an item of a checklist. */
export function checkbox(text: string): string {
  return `- [ ] ${escapeMarkdown(text)}`;
}

/** A path as one shell word, with `printf` for its control characters. */
export function quotePath(path: string): string {
  return shellQuote(path).replace(
    CONTROL_CHARACTERS,
    (character) => `'"$(printf %b '${octal(character, 4)}')"'`,
  );
}

/** Each byte of a character as a backslash and octal digits. */
export function octal(character: string, digits: number): string {
  return [...new TextEncoder().encode(character)]
    .map((byte) => `\\${byte.toString(8).padStart(digits, "0")}`)
    .join("");
}
