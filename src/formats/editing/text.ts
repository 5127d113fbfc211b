import { firstPlace, type Source } from "#model/index.js";

/** A replacement of part of a file's text; `start` and `end` count UTF-16 units from 0. */
export interface Splice {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The new text of a file; null deletes it. */
export interface EditedFile {
  readonly path: string;
  readonly text: string | null;
}

/** One way to make an edit: splices of files that exist, and whole files to create or delete. */
export type Proposal = readonly (Splice | EditedFile)[];

/** Whether a part of a proposal changes a file that exists and stays. */
export function isSplice(part: Splice | EditedFile): part is Splice {
  return "start" in part;
}

/** A text with the path that it was read from. */
export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** One line of a text, without its line break. */
export interface TextLine {
  readonly text: string;
  readonly start: number;
  /** Where the line break begins. */
  readonly end: number;
  /** Where the next line begins. */
  readonly next: number;
}

/** The line of that number, counted from 1, or null. */
export function lineAt(text: string, line: number): TextLine | null {
  const start = line <= 1 ? 0 : lineStarts(text)[line - 1];
  if (start === undefined) return null;
  const feed = text.indexOf("\n", start);
  const stop = feed === -1 ? text.length : feed;
  const end = stop > start && text[stop - 1] === "\r" ? stop - 1 : stop;
  return { text: text.slice(start, end), start, end, next: feed === -1 ? text.length : feed + 1 };
}

/** Many edits in a row ask about the same text. */
let indexed = { text: "", starts: [0] };

function lineStarts(text: string): readonly number[] {
  const starts =
    text === indexed.text
      ? indexed.starts
      : [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  indexed = { text, starts };
  return starts;
}

/** The number of lines that end in a line break or with the text. */
export function lineCount(text: string): number {
  const feeds = lineStarts(text).length - 1;
  return text === "" || text.endsWith("\n") ? feeds : feeds + 1;
}

/** The text offset of a reader's location, or null if it is outside the text. */
export function offsetOf(text: string, place: Pick<Source, "line" | "column">): number | null {
  const line = lineAt(text, place.line);
  const offset = line === null ? null : line.start + place.column - 1;
  return offset === null || offset > text.length ? null : offset;
}

/** The white space before the first word of a line. */
export function indentOf(line: string): string {
  return /^[ \t]*/.exec(line)?.[0] ?? "";
}

/** Replaces `before` with `after` at a location; does nothing if the text there differs. */
export function replaceAt(
  text: string,
  place: Source,
  words: { readonly before: string; readonly after: string },
): readonly Splice[] {
  const start = offsetOf(text, place);
  if (start === null || !text.startsWith(words.before, start)) return [];
  return [{ path: place.file, start, end: start + words.before.length, text: words.after }];
}

/** Inserts whole lines after the given line (0: at the start), using the file's line endings; the way the file ends is preserved. */
export function insertLines(
  { path, text }: TextFile,
  behind: number,
  lines: readonly string[],
): readonly Splice[] {
  const last = behind === 0 ? null : lineAt(text, behind);
  const start = behind === 0 ? markLength(text) : (last?.next ?? text.length);
  const isOpen = start > markLength(text) && text[start - 1] !== "\n";
  const added = lines.map((line) => (isOpen ? `\n${line}` : `${line}\n`)).join("");
  return insertAt({ path, text }, start, added);
}

/** Takes whole lines out, first to last inclusive. */
export function removeLines(
  { path, text }: TextFile,
  firstLine: number,
  lastLine: number,
): readonly Splice[] {
  const first = lineAt(text, firstLine);
  const last = lineAt(text, lastLine);
  if (first === null || last === null) return [];
  return [{ path, start: Math.max(first.start, markLength(text)), end: last.next, text: "" }];
}

/** The length of a leading byte-order mark, which is preserved and does not count as a column. */
export function markLength(text: string): number {
  return text.startsWith("\ufeff") ? 1 : 0;
}

/** Inserts text at an offset, using the line ending of the file's first line. */
export function insertAt({ path, text }: TextFile, start: number, added: string): readonly Splice[] {
  const eol = text[text.indexOf("\n") - 1] === "\r" ? "\r\n" : "\n";
  return [{ path, start, end: start, text: added.replaceAll("\n", eol) }];
}

/** Applies the splices of one text; null if two overlap, or one is a whole file. Insertions at the same position keep their order. */
export function applySplices(text: string, splices: Proposal): string | null {
  if (!splices.every(isSplice)) return null;
  const ordered = splices.toSorted((a, b) => a.start - b.start || a.end - b.end);
  const parts: string[] = [];
  let at = 0;
  for (const splice of ordered) {
    if (splice.start < at || splice.end < splice.start || splice.end > text.length) return null;
    parts.push(text.slice(at, splice.start), splice.text);
    at = splice.end;
  }
  return parts.join("") + text.slice(at);
}

/** The lines from first to last inclusive, without their line breaks. */
export function linesOf(text: string, firstLine: number, lastLine: number): readonly string[] {
  return text
    .slice(markLength(text))
    .split(/\r?\n/)
    .slice(firstLine - 1, lastLine);
}

/** The first of the comment lines that are directly above a line and indented like it; the line itself if there are none. */
export function commentsAbove(text: string, line: number): number {
  const lines = linesOf(text, 1, line);
  const comment = new RegExp(`^${indentOf(lines.at(-1) ?? "")}[#;]`);
  const other = lines.slice(0, -1).findLastIndex((above) => !comment.test(above));
  // Comments at the very top are about the whole file.
  return other === -1 ? line : other + 2;
}

/** The line of an offset, counted from 1. */
export function lineOf(text: string, offset: number): number {
  return firstPlace(lineStarts(text), (start) => start > offset);
}
