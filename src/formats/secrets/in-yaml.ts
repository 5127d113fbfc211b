import { findKnown } from "./by-form.js";
import { findPlaced } from "./in-arguments.js";
import { findInComment } from "./in-comments.js";
import {
  evaluateName,
  holdsSecrets,
  isPlain,
  isSecretSetting,
  listsInterfaces,
  type NameEvaluation,
} from "./names.js";
import { findWithin, matchAt, matchesOf, type Span, without } from "./spans.js";

/** A comment, a quoted scalar with a key's colon, a flow indicator, or a word. */
const TOKEN =
  /(?<!\S)#[^\r\n]*|(?:"[^"\\]*(?:\\[\s\S][^"\\]*){0,9999}"|'[^']*(?:''[^']*){0,9999}')(?:[ \t]{0,40}:)?|[[\]{},]|[^\s[\]{},]+(?:[ \t]{1,40}:(?!\S))?/g;
const ALIAS = /(?<![\w-])([\w-]+)["']?:[ \t]+\*([^\s,\]}]+)/g;
/** Netplan's keys of WireGuard, and the short name of the token of k3s. */
const SECRET_KEY = /^(?:private|shared|t)$/;

/** Netplan's numbers for each port of a bridge. Their keys are interfaces, which may be called `private`. */
const BY_PORT = /\b(?:path-cost|port-priority):(?:[\s{,]{1,99}[\w.-]{1,15}: {1,9}\d{1,5}(?![^\s,}])){1,999}/g;

/** A key whose values are secrets. */
interface Scope {
  readonly name: string;
  readonly judgement: NameEvaluation;
  readonly column: number;
  readonly depth: number;
  /** The unquoted value so far, which may be several words and lines. */
  plain: [number, number] | null;
}

interface Scan {
  readonly text: string;
  readonly found: Span[];
  /** Anchors that a secret refers to. */
  readonly anchors: ReadonlySet<string>;
  /** The names of all anchors. */
  readonly defined: ReadonlySet<string>;
  /** The text has a Kubernetes Secret, whose keys have any names. */
  readonly hasSecretObject: boolean;
  /** The number of open brackets. */
  depth: number;
  scope: Scope | null;
  keyColumn: number;
  /** The last key and those around it, the outermost first. */
  readonly keys: Pick<Scope, "name" | "column" | "depth">[];
}

interface Token {
  readonly text: string;
  readonly start: number;
  readonly column: number;
  readonly isFirst: boolean;
  /** Whether a scalar or a bracket can begin here. */
  readonly beginsValue: boolean;
}

/** Finds the secrets of YAML or JSON. It goes by tokens, so a text with a syntax error is masked as well, and keeps that error. */
export function findInYaml(text: string): readonly Span[] {
  const aliases = [...text.matchAll(ALIAS)].filter(({ 1: key = "" }) => evaluateKey(key) === "secret");
  const anchors = new Set(aliases.map(({ 2: anchor }) => `&${anchor}`));
  const defined = new Set(text.match(/(?<=&)[\w-]+/g));
  const hasSecretObject = /\bkind["']?: {0,40}["']?Secret\b/.test(text);
  const scan: Scan = {
    text,
    found: [],
    anchors,
    defined,
    hasSecretObject,
    depth: 0,
    scope: null,
    keyColumn: 0,
    keys: [],
  };
  const tokens = new RegExp(TOKEN);
  let [end, lineStart, last] = [0, 0, ":"];
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const { 0: word, index: start } = match;
    const lineBreak = text.slice(end, start).lastIndexOf("\n");
    if (lineBreak !== -1) lineStart = end + lineBreak + 1;
    const isFirst = lineBreak !== -1;
    const beginsValue = isFirst || /:$|^-$|^[&!]/.test(last);
    end = readToken(scan, { text: word, start, column: start - lineStart, isFirst, beginsValue });
    [tokens.lastIndex, last] = [end, word];
  }
  endValue(scan);
  const ofPorts = matchesOf(BY_PORT, text).map(({ 0: map, index }): Span => [index, index + map.length]);
  return without([...scan.found, ...findKnown(text), ...findPlaced(text)], ofPorts);
}

function evaluateKey(key: string): NameEvaluation {
  return SECRET_KEY.test(key) ? "secret" : evaluateName(key);
}

/** Returns the index after the consumed text. */
function readToken(scan: Scan, token: Token): number {
  const { text, start } = token;
  const end = start + text.length;
  if (text.startsWith("#")) return readComment(scan, token);
  if (leavesScope(scan, token)) closeScope(scan);
  if (/^[[\]{},]$/.test(text) && (scan.depth > 0 || token.beginsValue)) readSign(scan, text);
  else if (text.endsWith(":") && (token.isFirst || (scan.scope?.plain ?? null) === null))
    readKey(scan, token);
  else if (scan.anchors.has(text)) openScope(scan, text, "secret");
  else if (scan.scope !== null) return readSecret(scan, scan.scope, token);
  else if (isStray(scan, token)) scan.found.push([start, end]);
  return end;
}

/** `password: #x1` is meant as a password, although YAML takes it for a comment. */
function readComment(scan: Scan, { text, start, isFirst, beginsValue }: Token): number {
  const end = start + text.length;
  const isValue = scan.scope?.judgement === "secret" && beginsValue && !isFirst && /^#\S+$/.test(text);
  if (isValue) scan.found.push([start + 1, end]);
  endValue(scan);
  for (const span of findWithin(scan.text, [start, end], findInComment)) scan.found.push(span);
  return end;
}

/** A word alone on a line where a key has to be is a syntax error. It may be a secret that has lost its key or its indentation. */
function isStray({ text: all, depth, keyColumn }: Scan, { text, start, column, isFirst }: Token): boolean {
  if (!isFirst || depth > 0 || column > keyColumn || !/^\w[^:]{5,}$/.test(text)) return false;
  return !isPlain(text) && matchAt(/[ \t]*[^\s#]/y, all, start + text.length) === "";
}

/** The items of a list may be in the same column as its key. */
function leavesScope({ scope, depth }: Scan, { text, column, isFirst }: Token): boolean {
  if (scope === null || depth > scope.depth) return false;
  if (depth > 0) return /^[,\]}]$/.test(text);
  return isFirst && column + (text === "-" ? 1 : 0) <= scope.column;
}

function readSign(scan: Scan, sign: string): void {
  endValue(scan);
  if (sign !== ",") scan.depth = Math.max(0, scan.depth + ("[{".includes(sign) ? 1 : -1));
}

/** Nested keys are classified by their own names: `key0` may be an interface. */
function readKey(scan: Scan, { text, column }: Token): void {
  endValue(scan);
  scan.keyColumn = column;
  if (scan.scope !== null && holdsSecrets(scan.scope.name)) return;
  const name = text
    .slice(0, -1)
    .trim()
    .replaceAll(/^["']|["']$/g, "");
  enterKey(scan, name);
  if (scan.hasSecretObject && /^(?:data|stringData)$/.test(name)) openScope(scan, "secrets", "secret");
  else openScope(scan, name, isInterface(scan) ? "plain" : evaluateKey(name));
}

function enterKey({ keys, keyColumn: column, depth }: Scan, name: string): void {
  const isAround = (key: Scan["keys"][number]): boolean =>
    key.depth < depth || (key.depth === 0 && key.column < column);
  keys.length = keys.findLastIndex(isAround) + 1;
  keys.push({ name, column, depth });
}

function isInterface({ keys }: Scan): boolean {
  return keys.at(-3)?.name === "network" && listsInterfaces(keys.at(-2)?.name ?? "");
}

function openScope(scan: Scan, name: string, judgement: NameEvaluation): void {
  const { keyColumn: column, depth } = scan;
  scan.scope = judgement === "plain" ? null : { name, judgement, column, depth, plain: null };
}

function closeScope(scan: Scan): void {
  endValue(scan);
  scan.scope = null;
}

function readSecret(scan: Scan, scope: Scope, { text, start, isFirst }: Token): number {
  const end = start + text.length;
  if (isFirst && text === "-") endValue(scan);
  else if (scope.plain !== null) scope.plain[1] = end;
  else if (/^[|>][-+\d]{0,2}$/.test(text)) return readBlock(scan, scope, end);
  else if (/^(["'])[\s\S]*\1$/.test(text)) addValue(scan, scope, [start + 1, end - 1]);
  else if (!isProperty(scan, text, end)) scope.plain = [start, end];
  return end;
}

/** A tag, an anchor or an alias. A password that starts like a tag or an anchor has nothing after it. */
function isProperty({ text, defined }: Scan, word: string, end: number): boolean {
  if (word.startsWith("*")) return defined.has(word.slice(1));
  return /^[&!]/.test(word) && matchAt(/[ \t]+[^\s#]/y, text, end) !== "";
}

function readBlock({ text, found }: Scan, { column }: Scope, header: number): number {
  const start = header + matchAt(/[^\n]*/y, text, header).length;
  let end = start;
  for (let line = matchAt(/\n[^\n]*/y, text, end); line !== ""; line = matchAt(/\n[^\n]*/y, text, end)) {
    const indent = line.search(/\S/) - 1;
    if (indent >= 0 && indent <= column) break;
    end += line.length;
  }
  found.push([start, end]);
  return end;
}

function endValue(scan: Scan): void {
  const { scope } = scan;
  if (scope === null || scope.plain === null) return;
  addValue(scan, scope, scope.plain);
  scope.plain = null;
}

function addValue({ text, found }: Scan, { name, judgement }: Scope, span: Span): void {
  if (isSecretSetting(name, text.slice(...span), judgement)) found.push(span);
}
