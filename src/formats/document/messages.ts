import { type IssueEntries, issuesOf } from "#model/index.js";
import { quoted, quotedWith, truncate } from "#model/text/index.js";
import { nearest } from "./nearest.js";

/** Expected values, worded for the sentence `Expected ..., found ...`. */
export const EXPECTED_VALUES = {
  link: "an interface name of 1 to 15 characters without `/`, `:` or spaces",
  address: "an IPv4 address such as `10.0.0.1`",
  network: "a network such as `10.0.0.0/16` or `fd00::/64` with no host bits set",
} as const;

/** Messages shared by all documents with a schema. */
export type DocumentMessages = ReturnType<typeof syntaxMessages> & ReturnType<typeof valueMessages>;

/** Messages for schema errors; `kind`, such as `fleet`, precedes the slash in each code. */
export function documentMessages(kind: string): DocumentMessages {
  const { error } = issuesOf(kind);
  return { ...syntaxMessages(error), ...valueMessages(error) };
}

function syntaxMessages(error: IssueEntries) {
  return {
    yaml: error("yaml", (text: string) => ({
      message: `${text}.`,
      hint: "Check the indentation, brackets and quotes near this line.",
    })),
    duplicateKey: error("duplicate-key", (text: string) => ({
      message: `${text}.`,
      hint: "Merge the two entries, or rename one.",
    })),
    secondDocument: error("second-document", () => ({
      message: "The file contains a second YAML document.",
      hint: "Move its entries into the first document, and remove the `---` between them.",
    })),
    lookAlike: error("look-alike", (name: string, code: number, instead: string) => ({
      message: `The line contains ${name} (U+${code.toString(16).toUpperCase().padStart(4, "0")}).`,
      hint: `${instead} If you pasted this text, check it for others.`,
    })),
    unreadableKey: error("unreadable-key", (key: string) => ({
      message: `The key ${showValue(key)} is reserved.`,
      hint: "Rename it.",
    })),
    more: error("more", (count: number) => ({
      message: `${count} more errors are not shown.`,
      hint: "Fix the errors above first.",
    })),
  } as const;
}

function valueMessages(error: IssueEntries) {
  return {
    unknownKey: error("unknown-key", (key: string, known: readonly string[]) => ({
      message: `Unknown key ${showValue(key)}.`,
      hint: didYouMean(key, known, `Valid keys here: ${choiceList(known)}.`),
    })),
    missingKey: error("missing-key", (key: string, where: string, example: string) => ({
      message: `\`${key}\` is missing from ${where}.`,
      hint: `Add it, for example ${example}.`,
      about: [key],
    })),
    wrongValue: error("wrong-value", (expected: string, value: unknown, hint: string) => ({
      message: `Expected ${expected}, found ${showValue(value)}.`,
      hint,
    })),
    wrongIpv6: error("wrong-value", (expected: string, value: unknown, example: string) => ({
      message: `Expected ${expected}, found ${showValue(value)}.`,
      hint: `Write IPv6 like \`${example}\`${example.includes("/") ? ", with a prefix length of at most 128" : ""}.`,
    })),
    newerFormat: error("wrong-value", (version: number) => ({
      message: `The file has format version ${version}, but this release of Pointsman reads only version 1.`,
      hint: "If the file is for a newer release, upgrade Pointsman. Otherwise write `version: 1`.",
    })),
    wrongChoice: error("wrong-value", (choices: readonly string[], value: unknown) => ({
      message: `Expected ${choices.length === 1 ? "" : "one of "}${choiceList(choices)}, found ${showValue(value)}.`,
      hint: didYouMean(
        typeof value === "string" ? value : "",
        choices,
        `Write ${quotedWith(choices, " or ")}.`,
      ),
    })),
    inQuotes: error("wrong-value", (expected: string, text: string) => ({
      message: `Expected ${expected}, found the string ${showValue(`"${text}"`)}.`,
      hint: "Remove the quotes.",
    })),
    wrongKey: error("wrong-value", (expected: string, key: string, example: string) => ({
      message: `Invalid key ${showValue(key)}: expected ${expected}.`,
      hint: `Write it like ${example}.`,
    })),
  } as const;
}

/** Names for a message: the first 20 in backticks, and how many more there are. */
export function choiceList(names: readonly string[]): string {
  return quoted(names, 20);
}

/** A hint with the name that was probably meant, or `otherwise` if none is close. */
export function didYouMean(found: string, known: readonly string[], otherwise: string): string {
  const meant = nearest(found, known);
  return meant === null ? otherwise : `Did you mean \`${meant}\`?`;
}

/** A value as the operator would recognise it, truncated if long. */
export function showValue(value: unknown): string {
  if (value === undefined || value === null) return "nothing";
  if (value === "") return "an empty string";
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  if (typeof value === "object") return "a mapping";
  const text = String(value)
    .replaceAll(/\p{Cc}/gu, "\uFFFD")
    .replaceAll("`", "'");
  return `\`${truncate(text, 60)}\``;
}
