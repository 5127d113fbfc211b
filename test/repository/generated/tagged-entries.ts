import { breakLines } from "#model/text/index.js";
import { readPage } from "../markdown.js";
import { shippedFiles } from "../sources.js";

/**
 * The tags with which a TSDoc comment gives an entry to the manual. Comments are not shipped, so these texts do not grow the program.
 *
 * - `@check`: a check of `check`, with its fix.
 * - `@gap` and `@caveat`: a cause of a gap, and a kind of caveat.
 * - `@accept` and `@objection`: an objection that `--accept` takes, and one that it does not.
 * - `@preflight` and `@preflightWarning`: a pre-flight check that can stop a run, and one that only warns.
 *
 * The text is Markdown, with links as from `docs/`, and ends at the next tag. It starts with its name in backticks and a colon, or else
 * the name is the first string after the comment.
 */
export type ManualTag =
  "check" | "gap" | "caveat" | "accept" | "objection" | "preflight" | "preflightWarning";

/** What a comment says for the manual. */
export interface TaggedEntry {
  readonly tag: string;
  readonly name: string;
  readonly text: string;
  readonly path: string;
}

const ENTRIES = shippedFiles().flatMap((path) => parseEntries(readPage(path), path));

/** The entries with one of these tags, in the order of their files and lines. */
export function listEntries(...tags: readonly ManualTag[]): readonly TaggedEntry[] {
  return ENTRIES.filter(({ tag }) => tags.some((each) => each === tag));
}

/** The entries of one source file. */
export function parseEntries(source: string, path: string): readonly TaggedEntry[] {
  return [...source.matchAll(/^ *\/\*\*(.*?)\*\//gms)].flatMap(({ 0: whole, 1: comment = "", index }) => {
    const [, ...parts] = comment.replace(/^ *\* ?/gm, "").split(/^ ?@/m);
    return parts.map((part) => {
      const [, tag = "", name, text = ""] = /^(\w*)\s*(?:`([^`]+)`: )?(.*)/s.exec(part) ?? [];
      const following = /"([^"]*)"/.exec(source.slice(index + whole.length))?.[1] ?? "";
      return { tag, name: name ?? following, text: text.trim(), path };
    });
  });
}

/** A Markdown list of entries, sorted by name. */
export function renderList(entries: readonly TaggedEntry[]): string {
  return entries
    .toSorted((one, other) => one.name.localeCompare(other.name, "en"))
    .map(({ name, text }) => wrap(`- \`${name}\`: ${text}`, 2))
    .join("\n");
}

/** A paragraph in lines of the manual's width. */
export function wrap(text: string, hang = 0): string {
  return breakLines(text.replace(/\s+/g, " "), 120, hang);
}
