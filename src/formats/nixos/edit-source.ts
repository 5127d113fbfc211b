import { offsetOf } from "#formats/editing/index.js";
import { countBelow, memoized, type Source } from "#model/index.js";
import { tokenize } from "./lexer.js";
import type { Token } from "./tokens.js";

/** A file as its tokens and bindings, with offsets: what an edit needs to find its place. Nothing of it is evaluated. */
export interface NixSource {
  readonly path: string;
  readonly text: string;
  readonly tokens: readonly Token[];
  readonly bindings: readonly NixBinding[];
  /** Maps each opening token to the index of its closing token. */
  readonly partners: ReadonlyMap<number, number>;
  /** The position of the brace that closes the module's set, or null. */
  readonly moduleClose: number | null;
}

/** `path = value;`, in a set or a `let`. */
export interface NixBinding {
  /** The path from the module root through the enclosing sets; null represents a computed name or a `let`. */
  readonly path: readonly (string | null)[];
  readonly start: number;
  readonly valueStart: number;
  /** The position of its semicolon. */
  readonly semicolon: number;
  /** The bracket before the semicolon, if the value ends in a set or list. */
  readonly closing: { readonly kind: "}" | "]"; readonly at: number } | null;
}

interface OpenBinding extends Omit<NixBinding, "semicolon"> {
  readonly depth: number;
  /** Pending semicolons of `with` and `assert`. */
  absorbed: number;
  closing: NixBinding["closing"];
}

interface Frame {
  readonly index: number;
  readonly isLet: boolean;
  hasBindings: boolean;
}

interface Scan {
  readonly tokens: readonly Token[];
  readonly frames: Frame[];
  readonly open: OpenBinding[];
  readonly bindings: NixBinding[];
  readonly partners: Map<number, number>;
  moduleClose: number | null;
}

const OPENING = new Set(["{", "[", "("]);
const CLOSING = new Set(["}", "]", ")"]);

/** Reads a file that the parser has accepted; for any other text the result is best effort. */
export function readSource(path: string, text: string): NixSource {
  const scan: Scan = {
    tokens: tokenize(text),
    frames: [],
    open: [],
    bindings: [],
    partners: new Map(),
    moduleClose: null,
  };
  scan.tokens.forEach((token, index) => {
    step(scan, token, index);
  });
  const { tokens, bindings, partners, moduleClose } = scan;
  return { path, text, tokens, bindings, partners, moduleClose };
}

function step(scan: Scan, token: Token, index: number): void {
  const { kind, text } = token;
  const isSymbol = kind === "symbol";
  if (kind === "string-open" || kind === "interpolation-open" || (isSymbol && OPENING.has(text)))
    open(scan, index, false);
  else if (isEnd(token) || (isSymbol && CLOSING.has(text))) close(scan, token, index);
  else if (isSymbol && text === "=") openBinding(scan, index);
  else if (isSymbol && text === ";") closeBinding(scan, token);
  else stepWord(scan, token, index);
}

function stepWord(scan: Scan, { kind, text }: Token, index: number): void {
  const innermost = scan.open.at(-1);
  const isDirect = innermost !== undefined && innermost.depth === scan.frames.length;
  const isWord = kind === "identifier";
  if (isWord && text === "let") open(scan, index, true);
  if (isWord && text === "in" && scan.frames.at(-1)?.isLet === true) scan.frames.pop();
  if (isDirect && isWord && (text === "with" || text === "assert")) innermost.absorbed++;
  if (isDirect) innermost.closing = null;
}

function open(scan: Scan, index: number, isLet: boolean): void {
  scan.frames.push({ index, isLet, hasBindings: false });
}

function close(scan: Scan, token: Token, index: number): void {
  const frame = scan.frames.pop();
  if (frame === undefined) return;
  scan.partners.set(frame.index, index);
  const innermost = scan.open.at(-1);
  if (innermost === undefined) {
    if (token.text === "}" && frame.hasBindings) scan.moduleClose = token.at;
    return;
  }
  if (innermost.depth !== scan.frames.length) return;
  const { kind, text, at } = token;
  innermost.closing = kind === "symbol" && (text === "}" || text === "]") ? { kind: text, at } : null;
}

function openBinding(scan: Scan, index: number): void {
  const { names, first } = pathBefore(scan.tokens, index);
  const parent = scan.open.at(-1);
  const frame = scan.frames.at(-1);
  if (frame !== undefined) frame.hasBindings = true;
  const path = [...(parent?.path ?? []), ...(frame?.isLet === true ? [null] : []), ...names];
  scan.open.push({
    path: path[0] === "config" ? path.slice(1) : path,
    start: scan.tokens[first]?.at ?? 0,
    valueStart: scan.tokens[index + 1]?.at ?? 0,
    depth: scan.frames.length,
    absorbed: 0,
    closing: null,
  });
}

function closeBinding(scan: Scan, token: Token): void {
  const innermost = scan.open.at(-1);
  if (innermost === undefined || innermost.depth !== scan.frames.length) return;
  if (innermost.absorbed > 0) {
    innermost.absorbed--;
    return;
  }
  scan.open.pop();
  const { path, start, valueStart, closing } = innermost;
  scan.bindings.push({ path, start, valueStart, closing, semicolon: token.at });
}

/** The names before an `=`, and the index of the first token of them. */
function pathBefore(
  tokens: readonly Token[],
  equals: number,
): { readonly names: readonly (string | null)[]; readonly first: number } {
  const names: (string | null)[] = [];
  let at = equals - 1;
  for (;;) {
    const name = nameEndingAt(tokens, at);
    names.unshift(name.text);
    if (tokens[name.first - 1]?.text !== "." || tokens[name.first - 1]?.kind !== "symbol")
      return { names, first: name.first };
    at = name.first - 2;
  }
}

function nameEndingAt(
  tokens: readonly Token[],
  last: number,
): { readonly text: string | null; readonly first: number } {
  const token = tokens[last];
  if (token === undefined) return { text: null, first: Math.max(last, 0) };
  if (!isEnd(token)) return { text: token.kind === "identifier" ? token.text : null, first: last };
  const first = openingBefore(tokens, last);
  const inner = tokens.slice(first + 1, last);
  const isPlain = token.kind === "string-close" && inner.every(({ kind }) => kind === "string-text");
  return { text: isPlain ? inner.map(({ text }) => text).join("") : null, first };
}

function openingBefore(tokens: readonly Token[], last: number): number {
  let depth = 0;
  for (let at = last; at > 0; at--) {
    const token = tokens[at];
    if (token === undefined) continue;
    if (isEnd(token)) depth++;
    if (token.kind === "string-open" || token.kind === "interpolation-open") depth--;
    if (depth === 0) return at;
  }
  return 0;
}

function isEnd({ kind }: Token): boolean {
  return kind === "string-close" || kind === "interpolation-close";
}

/** The end of the list item or value that starts at an offset, if it is a set, list, string or number; else null. */
export function endOfValue(source: NixSource, start: number): number | null {
  const index = tokenFrom(source, start);
  const token = source.tokens[index];
  if (token?.at !== start) return null;
  if (token.kind === "integer") return start + token.text.length;
  const partner = source.partners.get(index);
  const last = partner === undefined ? undefined : source.tokens[partner];
  if (last === undefined) return null;
  if (token.kind === "string-open") return last.at + token.text.length;
  return token.text === "{" || token.text === "[" ? last.at + 1 : null;
}

/** The index of the first token that starts at or after an offset. */
export function tokenFrom({ tokens }: NixSource, offset: number): number {
  return countBelow(tokens, ({ at }) => at, offset);
}

const bindingsByStart = memoized(
  (all: NixSource["bindings"]): ReadonlyMap<number, NixBinding> =>
    new Map(all.map((each) => [each.start, each])),
);

/** The value or whole binding that starts at a location given by the reader. */
export interface NixPiece {
  readonly path: string;
  readonly source: NixSource;
  readonly start: number;
  /** For a binding, the offset before its semicolon; equal to `start` if the value is computed. */
  readonly end: number;
  readonly binding: NixBinding | undefined;
}

/** Finds a location in the files; returns null if it does not exist. */
export function pieceAt(sources: readonly NixSource[], place: Source | null): NixPiece | null {
  const source = sources.find(({ path }) => path === place?.file);
  const start = source === undefined || place === null ? null : offsetOf(source.text, place);
  if (source === undefined || start === null) return null;
  const binding = bindingsByStart(source.bindings).get(start);
  const end = endOfValue(source, start) ?? binding?.semicolon ?? start;
  return { path: source.path, source, start, end, binding };
}
