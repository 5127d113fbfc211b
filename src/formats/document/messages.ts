import { type IssueEntries, issuesOf } from "#model/index.js";
import { quoted, truncate } from "#model/text/index.js";
import { nearest } from "./nearest.js";

/** What a value should have been, as the sentence `Expected ..., found ...` says it. */
export const EXPECTED_VALUES = {
  link: "a link name of 1 to 15 characters without `/`, `:` or blanks",
  address: "an IPv4 address such as `10.0.0.1`",
  network: "a network such as `10.0.0.0/16` with no host bits set",
} as const;

/** What any document with a schema has to say. */
export type DocumentMessages = ReturnType<typeof syntaxMessages> & ReturnType<typeof valueMessages>;

/** The texts of mistakes in the shape of a document; `kind`, such as `fleet`, stands before the slash of each code. */
export function documentMessages(kind: string): DocumentMessages {
  const { error } = issuesOf(kind);
  return { ...syntaxMessages(error), ...valueMessages(error) };
}

function syntaxMessages(error: IssueEntries) {
  return {
    yaml: error("yaml", (text: string) => ({
      message: `${text}.`,
      hint: "Correct the YAML at this place: nothing was read from the file.",
    })),
    duplicateKey: error("duplicate-key", (text: string) => ({
      message: `${text}.`,
      hint: "Join the two entries or rename one.",
    })),
    secondDocument: error("second-document", () => ({
      message: "Expected one YAML document in the file, found a second one.",
      hint: "Move its entries into the first document, and remove the `---` between them.",
    })),
    lookAlike: error("look-alike", (name: string, code: number, instead: string) => ({
      message: `Expected plain YAML, found ${name} (U+${code.toString(16).toUpperCase().padStart(4, "0")}).`,
      hint: `${instead} Text that was copied from a web page or a document may have more of them.`,
    })),
    unreadableKey: error("unreadable-key", (key: string) => ({
      message: `Expected a name as a key, found ${showValue(key)}, which JavaScript keeps for itself.`,
      hint: "Rename it.",
    })),
    more: error("more", (count: number) => ({
      message: `${count} more mistakes are not shown.`,
      hint: "Correct those above first.",
    })),
  } as const;
}

function valueMessages(error: IssueEntries) {
  return {
    unknownKey: error("unknown-key", (key: string, known: readonly string[]) => ({
      message: `Expected one of the keys ${choiceList(known)}, found ${showValue(key)}.`,
      hint: didYouMean(key, known, "Remove the key or correct it."),
    })),
    missingKey: error("missing-key", (key: string, where: string) => ({
      message: `Expected the key \`${key}\` in ${where}, found none.`,
      hint: `Add \`${key}:\` with its value.`,
    })),
    wrongValue: error("wrong-value", (expected: string, value: unknown, takesText: boolean = false) => ({
      message: `Expected ${expected}, found ${showValue(value)}.`,
      hint: hintFor(value, takesText),
    })),
    wrongChoice: error("wrong-value", (choices: readonly string[], value: unknown) => ({
      message: `Expected ${choices.length === 1 ? "" : "one of "}${choiceList(choices)}, found ${showValue(value)}.`,
      hint: didYouMean(
        typeof value === "string" ? value : "",
        choices,
        "Write one of the values that are known.",
      ),
    })),
    inQuotes: error("wrong-value", (expected: string, text: string) => ({
      message: `Expected ${expected}, found the text ${showValue(`"${text}"`)} in quotes.`,
      hint: "Remove the quotes.",
    })),
    wrongKey: error("wrong-value", (expected: string, key: string) => ({
      message: `Expected ${expected} as a key, found ${showValue(key)}.`,
      hint: "Rename it.",
    })),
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

function hintFor(value: unknown, takesText: boolean): string {
  if (typeof value === "number" && takesText) return "Put quotes around it to make it text.";
  if (value === null) return "Give it a value or remove the key.";
  return "Correct the value.";
}
