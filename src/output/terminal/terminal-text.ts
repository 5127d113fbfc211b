import { colouredStyle } from "#output/results/index.js";

/** Starts our own colour codes until they are printed. It is random, so that no code from a file or a host passes for one. */
const OWN_CODE = `\u001b[${Math.floor(Math.random() * 2 ** 52)};`;

/** The only colours that `terminalText` lets through. */
export const COLOURS = colouredStyle(OWN_CODE);

/** ASCII control characters other than line feed and tab. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these must not reach a terminal
const CONTROL = /[\u0000-\u0008\u000b-\u001f]/g;

/** Control characters that JSON does not escape, and those that reorder text. Written as `\uXXXX`, they keep their value in JSON. */
const RAW_IN_JSON = /[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

/** The carriage return of CR LF. The colour of the line may end between the two. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour code starts with the escape character
const BEFORE_LINE_FEED = /\r(?=(?:\u001b\[[\d;]+m){0,2}\n)/g;

/** Such text, as most plan files are, needs only one pass. One match is three times as fast as a search for another character. */
const PLAIN = /^[\t\n -~]*$/;

/** Makes text safe for a terminal, a pager or a CI log: control characters become visible, and CR LF becomes a line feed. */
export function terminalText(text: string): string {
  if (PLAIN.test(text)) return text;
  return text
    .replace(BEFORE_LINE_FEED, "")
    .split(OWN_CODE)
    .map((part) => part.replace(CONTROL, "\ufffd"))
    .join("\u001b[")
    .replace(RAW_IN_JSON, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
