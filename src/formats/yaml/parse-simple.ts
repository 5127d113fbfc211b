import type { Source } from "#model/index.js";
import type { YamlEntry, YamlScalar, YamlTree } from "./yaml-tree.js";

interface Cursor {
  readonly text: string;
  readonly file: string;
  at: number;
  line: number;
  lineStart: number;
  nodesLeft: number;
}

/** Well within the limits of the full parser, which reports input that is too deep or too large. */
const DEEPEST = 20;
const MOST_NODES = 500_000;

/** Tabs, carriage returns, control characters and byte order marks have rules of their own. */
const UNUSUAL = /[^\n\x20-\x7e\xa0-\u2027\u202a-\ud7ff]/;
const QUOTED = /"[^"\\\n]*"|'[^'\n]*'/y;
const KEY = /(?:\w[\w./:-]{0,200}?|"[^"\\\n]{0,200}"|'[^'\n]{0,200}')(?=:(?: |\n|$))/y;
/** Words of harmless characters; a colon only within a word. */
const PLAIN_IN_FLOW = /(?:[\w./]|-(?=[\w-]))(?:[\w./@=+*-]|(?: |::?)(?=[\w./@=+*-])){0,1000}/y;
const PLAIN_IN_BLOCK = /(?:[\w./]|-(?=[\w-]))(?:[\w./@=+*,-]|(?: |::?)(?=[\w./@=+*-])){0,1000}/y;
const END_OF_LINE = / *(?:(?<= )#[^\n]*)?(?=\n|$)/y;
const DASH = /-(?= )/y;
const START_OF_DOCUMENT = /---(?=\n)/y;

/**
 * Parses the YAML that most configuration files use, ten times as fast as the full parser and with the same result: block mappings and
 * lists, single-line brackets and scalars, comments. Returns null for any other text, valid or not, which is left to the full parser.
 */
export function parseSimpleYaml(text: string, file: string): YamlTree | null {
  if (UNUSUAL.test(text)) return null;
  const cursor: Cursor = { text, file, at: 0, line: 1, lineStart: 0, nodesLeft: MOST_NODES };
  skipToContent(cursor);
  if (indentOf(cursor) === 0 && take(cursor, START_OF_DOCUMENT) !== null) skipToContent(cursor);
  const tree = parseBlock(cursor, 0);
  return cursor.at === text.length && cursor.nodesLeft > 0 ? tree : null;
}

/** Starts at the first key or dash, and stops at the first content outside the block. */
function parseBlock(cursor: Cursor, depth: number): YamlTree | null {
  if (depth > DEEPEST) return null;
  return sees(cursor, DASH) ? parseList(cursor, depth) : parseMap(cursor, depth);
}

function parseList(cursor: Cursor, depth: number): YamlTree | null {
  const [source, indent] = [sourceOf(cursor), indentOf(cursor)];
  const items: YamlTree[] = [];
  while (indentOf(cursor) === indent && take(cursor, DASH) !== null) {
    skipSpaces(cursor);
    const item = sees(cursor, KEY) ? parseBlock(cursor, depth + 1) : parseLine(cursor, depth + 1);
    if (item === null) return null;
    items.push(item);
  }
  return indentOf(cursor) > indent ? null : { kind: "list", items, source };
}

function parseMap(cursor: Cursor, depth: number): YamlTree | null {
  const [source, indent] = [sourceOf(cursor), indentOf(cursor)];
  const entries = new Map<string, YamlEntry>();
  while (indentOf(cursor) === indent) {
    const key = parseKey(cursor);
    const value = key === null || entries.has(key.text) ? null : parseValue(cursor, indent, depth + 1);
    if (key === null || value === null) return null;
    entries.set(key.text, { key: key.text, source: key.source, value });
  }
  const isWhole = entries.size > 0 && indentOf(cursor) < indent;
  return isWhole ? { kind: "map", entries: [...entries.values()], source } : null;
}

/** Starts after the colon of a key with this indentation. */
function parseValue(cursor: Cursor, indent: number, depth: number): YamlTree | null {
  if (take(cursor, END_OF_LINE) === null) {
    skipSpaces(cursor);
    return parseLine(cursor, depth);
  }
  skipToContent(cursor);
  const isBelow = indentOf(cursor) > indent || (indentOf(cursor) === indent && sees(cursor, DASH));
  return isBelow ? parseBlock(cursor, depth) : null;
}

/** A value that ends with its line. */
function parseLine(cursor: Cursor, depth: number): YamlTree | null {
  const value = parseInline(cursor, PLAIN_IN_BLOCK, depth);
  if (take(cursor, END_OF_LINE) === null) return null;
  skipToContent(cursor);
  return value;
}

function parseInline(cursor: Cursor, plain: RegExp, depth: number): YamlTree | null {
  if (depth > DEEPEST) return null;
  const first = cursor.text[cursor.at];
  if (first === "[") return parseFlowList(cursor, depth);
  if (first === "{") return parseFlowMap(cursor, depth);
  return parseScalar(cursor, first === '"' || first === "'" ? QUOTED : plain);
}

function parseFlowList(cursor: Cursor, depth: number): YamlTree | null {
  const source = sourceOf(cursor);
  const items: YamlTree[] = [];
  const isWhole = parseBetween(cursor, "]", () => {
    const item = parseInline(cursor, PLAIN_IN_FLOW, depth + 1);
    if (item !== null) items.push(item);
    return item !== null;
  });
  return isWhole ? { kind: "list", items, source } : null;
}

function parseFlowMap(cursor: Cursor, depth: number): YamlTree | null {
  const source = sourceOf(cursor);
  const entries = new Map<string, YamlEntry>();
  const isWhole = parseBetween(cursor, "}", () => {
    const key = parseKey(cursor);
    if (key === null || entries.has(key.text)) return false;
    skipSpaces(cursor);
    const value = parseInline(cursor, PLAIN_IN_FLOW, depth + 1);
    if (value !== null) entries.set(key.text, { key: key.text, source: key.source, value });
    return value !== null;
  });
  return isWhole ? { kind: "map", entries: [...entries.values()], source } : null;
}

/** Starts at an opening bracket, and consumes the comma-separated items and the closing bracket. */
function parseBetween(cursor: Cursor, closing: string, parseItem: () => boolean): boolean {
  cursor.at += 1;
  skipSpaces(cursor);
  while (cursor.text[cursor.at] !== closing) {
    if (!parseItem()) return false;
    skipSpaces(cursor);
    if (cursor.text[cursor.at] === closing) break;
    if (cursor.text[cursor.at] !== ",") return false;
    cursor.at += 1;
    skipSpaces(cursor);
  }
  cursor.at += 1;
  return true;
}

/** Consumes a key and its colon. */
function parseKey(cursor: Cursor): YamlScalar | null {
  const key = parseScalar(cursor, KEY);
  if (key !== null) cursor.at += 1;
  return key;
}

function parseScalar(cursor: Cursor, pattern: RegExp): YamlScalar | null {
  const source = sourceOf(cursor);
  const written = take(cursor, pattern);
  if (written === null) return null;
  const isQuoted = written[0] === '"' || written[0] === "'";
  return { kind: "scalar", text: isQuoted ? written.slice(1, -1) : written, isQuoted, source };
}

/** The place of a node that begins here; counts the node. */
function sourceOf(cursor: Cursor): Source {
  cursor.nodesLeft -= 1;
  return { file: cursor.file, line: cursor.line, column: cursor.at - cursor.lineStart + 1 };
}

/** -1 at the end of the text, which ends every block. */
function indentOf({ text, at, lineStart }: Cursor): number {
  return at === text.length ? -1 : at - lineStart;
}

/** Skips line breaks, indentation and comment lines. */
function skipToContent(cursor: Cursor): void {
  const { text } = cursor;
  for (skipSpaces(cursor); text[cursor.at] === "\n" || text[cursor.at] === "#"; skipSpaces(cursor)) {
    const end = text.indexOf("\n", cursor.at);
    cursor.at = end < 0 ? text.length : end + 1;
    cursor.line += 1;
    cursor.lineStart = cursor.at;
  }
}

function skipSpaces(cursor: Cursor): void {
  while (cursor.text[cursor.at] === " ") cursor.at += 1;
}

function sees({ text, at }: Cursor, pattern: RegExp): boolean {
  pattern.lastIndex = at;
  return pattern.test(text);
}

function take(cursor: Cursor, pattern: RegExp): string | null {
  if (!sees(cursor, pattern)) return null;
  const taken = cursor.text.slice(cursor.at, pattern.lastIndex);
  cursor.at = pattern.lastIndex;
  return taken;
}
