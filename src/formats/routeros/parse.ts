import type { Issue, Source } from "#model/index.js";
import { say } from "./messages.js";

/** A piece of a line between blanks, without its quotes and continuations. Offsets count from the start of the file. */
export interface ExportWord {
  /** The text before `=`; null if there is none. */
  readonly key: string | null;
  readonly text: string;
  /** It has a variable, a command in brackets or a block: only the router can tell its value. */
  readonly isComputed: boolean;
  readonly start: number;
  readonly end: number;
}

/** One command with all its continued lines. */
export interface ExportLine {
  readonly words: readonly ExportWord[];
  readonly source: Source;
}

/** The lines of a file and its comments. */
export interface ParsedExport {
  readonly lines: readonly ExportLine[];
  readonly comments: readonly { readonly text: string; readonly source: Source }[];
  readonly issues: readonly Issue[];
}

interface Cursor {
  readonly text: string;
  at: number;
  /** What is wrong with the line at hand. */
  mistake: string | null;
}

/** A backslash at the end of a line joins the next one without its indentation, also inside quotes. */
const CONTINUATION = /\\[ \t]*\r*\n[ \t\u00a0]*/y;
const BLANKS = /(?:[ \t\r\u00a0\ufeff]|\\[ \t]*\r*\n)*/y;
const END_OF_WORD = /[ \t\r\n\u00a0;]/;
/** In a pasted terminal session: the prompt and the command after it. */
const PROMPT = /\[[^\s\]@]+@[^\]\n]{1,80}\] [^>\n]{0,80}>.*|#.*/y;

/** Splits an export into commands and their words; never throws. */
export function parseExport(text: string, file: string): ParsedExport {
  const cursor: Cursor = { text, at: 0, mistake: null };
  const [lines, issues]: [ExportLine[], Issue[]] = [[], []];
  const comments: ParsedExport["comments"][number][] = [];
  const placeOf = buildPlaces(text, file);
  for (skip(cursor, BLANKS); cursor.at < text.length; skip(cursor, BLANKS)) {
    const source = placeOf(cursor.at);
    const comment = skip(cursor, PROMPT);
    if (comment !== "") comments.push({ text: comment, source });
    const words = comment === "" ? readWords(cursor) : [];
    if (cursor.mistake !== null) issues.push(say.syntax(source, cursor.mistake));
    else if (words.length > 0) lines.push({ words, source });
    cursor.mistake = null;
    cursor.at += 1;
  }
  return { lines, comments, issues };
}

/** The words between the brackets of `[ find ... ]`. */
export function parseWords(text: string): readonly ExportWord[] {
  return readWords({ text, at: 0, mistake: null });
}

/** Offsets have to be asked for in rising order. */
function buildPlaces(text: string, file: string): (offset: number) => Source {
  let [line, start, feed] = [1, 0, text.indexOf("\n")];
  return (offset) => {
    while (feed !== -1 && feed < offset)
      [line, start, feed] = [line + 1, feed + 1, text.indexOf("\n", feed + 1)];
    return { file, line, column: offset - start + 1 };
  };
}

function skip(cursor: Cursor, pattern: RegExp): string {
  pattern.lastIndex = cursor.at;
  const skipped = pattern.exec(cursor.text)?.[0] ?? "";
  cursor.at += skipped.length;
  return skipped;
}

function readWords(cursor: Cursor): readonly ExportWord[] {
  const words: ExportWord[] = [];
  for (skip(cursor, BLANKS); !isEnd(cursor); skip(cursor, BLANKS)) words.push(readWord(cursor));
  return words;
}

function isEnd({ text, at }: Cursor): boolean {
  return END_OF_WORD.test(text[at] ?? "\n");
}

function readWord(cursor: Cursor): ExportWord {
  const start = cursor.at;
  const word = { key: null as string | null, text: "", isComputed: false };
  while (!isEnd(cursor)) {
    if (skip(cursor, CONTINUATION) !== "") continue;
    const character = cursor.text[cursor.at] ?? "";
    word.isComputed ||= "$[({".includes(character);
    if ("[({".includes(character)) word.text += readBrackets(cursor);
    else if (character === '"') word.text += readQuoted(cursor);
    else if (character === "=" && word.key === null)
      [word.key, word.text] = [word.text, skip(cursor, /=/y).slice(1)];
    else word.text += skip(cursor, /[\w.,:/-]+|./sy);
  }
  return { ...word, start, end: cursor.at };
}

/** Only a block in braces can span lines. */
function readBrackets(cursor: Cursor): string {
  const { text, at: start } = cursor;
  const ends = text[start] === "{" ? "" : "\n";
  for (let depth = 0; (text[cursor.at] ?? ends) !== ends;) {
    const character = text[cursor.at] ?? "";
    if (character === '"') readQuoted(cursor);
    else if (skip(cursor, CONTINUATION) === "") cursor.at += 1;
    depth += Number("[({".includes(character)) - Number("])}".includes(character));
    if (depth === 0) return text.slice(start, cursor.at);
  }
  cursor.mistake = "an unclosed bracket";
  return "";
}

const ESCAPES = new Map(Object.entries({ n: "\n", r: "\r", t: "\t", _: " " }));

/** Each byte outside ASCII is written as a backslash and two hex digits. */
function readQuoted(cursor: Cursor): string {
  let value = "";
  cursor.at += 1;
  while ((cursor.text[cursor.at] ?? "\n") !== "\n") {
    if (skip(cursor, CONTINUATION) !== "") continue;
    const piece = skip(cursor, /[^"\\\n]+|\\[0-9A-F]{2}|\\[^\n]|./sy);
    if (piece === '"') return value;
    value += piece.startsWith("\\") ? readEscape(piece.slice(1)) : piece;
  }
  cursor.mistake = "an unclosed quote";
  return value;
}

function readEscape(text: string): string {
  return text.length === 2 ? String.fromCharCode(Number.parseInt(text, 16)) : (ESCAPES.get(text) ?? text);
}

/** Formats a value so that RouterOS reads it literally, without breaking the surrounding Markdown or shell. */
export function renderValue(text: string): string {
  if (/^[\w.:/+-]+$/.test(text)) return text;
  const escaped = (character: string): string =>
    [...(character > "\xff" ? new TextEncoder().encode(character) : [character.charCodeAt(0)])]
      .map((byte) => `\\${byte.toString(16).toUpperCase().padStart(2, "0")}`)
      .join("");
  return `"${text.replace(/[^ -~]|["\\$?`]/gu, escaped)}"`;
}
