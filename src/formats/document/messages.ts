import { issueBuilder } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { quoted, truncate } from "#model/text/index.js";
import { nearest } from "./nearest.js";

/** What a value should have been, as the sentence `Expected ..., found ...` says it. */
export const EXPECTED_VALUES = {
  link: "a link name of 1 to 15 characters without `/`, `:` or blanks",
  address: "an IPv4 address such as `10.0.0.1`",
  network: "a network such as `10.0.0.0/16` with no host bits set",
} as const;

type Build = ReturnType<typeof issueBuilder>;

/** What any document with a schema has to say. */
export type DocumentMessages = { readonly issue: Build } & ReturnType<typeof syntaxMessages> &
  ReturnType<typeof valueMessages>;

/** The texts of mistakes in the shape of a document; `kind`, such as `fleet`, stands before the slash of each code. */
export function documentMessages(kind: string): DocumentMessages {
  const issue = issueBuilder(kind);
  return { issue, ...syntaxMessages(issue), ...valueMessages(issue) };
}

function syntaxMessages(issue: Build) {
  return {
    yaml: (source: Source, text: string): Issue =>
      issue("error", "yaml", source, [
        `${text}.`,
        "Correct the YAML at this place: nothing was read from the file.",
      ]),
    duplicateKey: (source: Source, text: string): Issue =>
      issue("error", "duplicate-key", source, [
        `${text.replace(/: the later one is taken$/, "")}.`,
        "Join the two entries or rename one.",
      ]),
    secondDocument: (source: Source): Issue =>
      issue("error", "second-document", source, [
        "Expected one YAML document in the file, found a second one.",
        "Move its entries into the first document, and remove the `---` between them.",
      ]),
    lookAlike: (source: Source, name: string, code: number, instead: string): Issue =>
      issue("error", "look-alike", source, [
        `Expected plain YAML, found ${name} (U+${code.toString(16).toUpperCase().padStart(4, "0")}).`,
        `${instead} Text that was copied from a web page or a document may have more of them.`,
      ]),
    unreadableKey: (source: Source, key: string): Issue =>
      issue("error", "unreadable-key", source, [
        `Expected a name as a key, found ${showValue(key)}, which JavaScript keeps for itself.`,
        "Rename it.",
      ]),
    more: (source: Source, count: number): Issue =>
      issue("error", "more", source, [`${count} more mistakes are not shown.`, "Correct those above first."]),
  } as const;
}

function valueMessages(issue: Build) {
  return {
    unknownKey: (source: Source, key: string, known: readonly string[]): Issue =>
      issue("error", "unknown-key", source, [
        `Expected one of the keys ${choiceList(known)}, found ${showValue(key)}.`,
        didYouMean(key, known, "Remove the key or correct it."),
      ]),
    missingKey: (source: Source, key: string, where: string): Issue =>
      issue("error", "missing-key", source, [
        `Expected the key \`${key}\` in ${where}, found none.`,
        `Add \`${key}:\` with its value.`,
      ]),
    wrongValue: (source: Source, expected: string, value: unknown): Issue =>
      issue("error", "wrong-value", source, [
        `Expected ${expected}, found ${showValue(value)}.`,
        hintFor(expected, value),
      ]),
    wrongChoice: (source: Source, choices: readonly string[], value: unknown): Issue =>
      issue("error", "wrong-value", source, [
        `Expected ${choices.length === 1 ? "" : "one of "}${choiceList(choices)}, found ${showValue(value)}.`,
        didYouMean(
          typeof value === "string" ? value : "",
          choices,
          "Write one of the values that are known.",
        ),
      ]),
    inQuotes: (source: Source, expected: string, text: string): Issue =>
      issue("error", "wrong-value", source, [
        `Expected ${expected}, found the text ${showValue(`"${text}"`)} in quotes.`,
        "Remove the quotes.",
      ]),
    wrongKey: (source: Source, expected: string, key: string): Issue =>
      issue("error", "wrong-value", source, [
        `Expected ${expected} as a key, found ${showValue(key)}.`,
        "Rename it.",
      ]),
  } as const;
}

/** Names for a message: the first 20 in backticks, and how many more there are. */
export function choiceList(names: readonly string[]): string {
  return quoted(names, 20);
}

/** A hint that begins with the name that was probably meant, where there is one. */
export function didYouMean(found: string, known: readonly string[], otherwise: string): string {
  const meant = nearest(found, known);
  return meant === null ? otherwise : `Did you mean \`${meant}\`? ${otherwise}`;
}

/** A value as the operator would recognise it, cut where it is long. */
export function showValue(value: unknown): string {
  if (value === undefined || value === null) return "nothing";
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  if (typeof value === "object") return "a mapping";
  const text = String(value)
    .replaceAll(/\p{Cc}/gu, "\uFFFD")
    .replaceAll("`", "'");
  return `\`${truncate(text, 60)}\``;
}

function hintFor(expected: string, value: unknown): string {
  if (typeof value === "number" && /text|name|address|path/.test(expected))
    return "Put quotes around it to make it text.";
  if (value === null) return "Give it a value or remove the key.";
  return "Correct the value.";
}
