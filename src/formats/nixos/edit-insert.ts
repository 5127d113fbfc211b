import { insertAt, lineAt, type Proposal, type TextFile } from "#formats/editing/index.js";
import { endOfValue, type NixBinding, type NixPiece, type NixSource, tokenFrom } from "./edit-source.js";
import { withoutGenerated } from "./generated-module.js";

/** Formats a value; `indent` is that of its first line, or null if it must share a line with other values. */
export type ValueText = (indent: string | null) => string;

const MOST_ANCHORS = 3;
const STEP = "  ";

/** Candidate edits that add an option: in the set that lacks it, else after the nearest binding, else below a computed name. */
export function insertOption(
  all: readonly NixSource[],
  option: readonly string[],
  value: ValueText,
): readonly Proposal[] {
  const sources = withoutGenerated(
    all,
    nearestAnchors(all, option).map(({ source }) => source),
  );
  const anchors = nearestAnchors(sources, option);
  const statement = (skipped: number): ValueText => {
    return (indent) => `${option.slice(skipped).map(writeName).join(".")} = ${value(indent)};`;
  };
  const ways = anchors.map(({ source, binding }) =>
    isAround(binding, option)
      ? insertInside(source, binding.closing.at, statement(binding.path.length))
      : insertBehind(source, binding.start, binding.semicolon + 1, statement(namesAround(source, binding))),
  );
  const [first] = sources;
  if (first !== undefined && first.moduleClose !== null)
    ways.push(insertInside(first, first.moduleClose, statement(0)));
  const computed = computedAnchors(sources, option).flatMap((anchor) => {
    const { source, binding, shared } = anchor;
    if (shared < binding.path.length) return insertByGrouping(anchor, statement(shared));
    return binding.closing?.kind === "}" ? [insertInside(source, binding.closing.at, statement(shared))] : [];
  });
  return [...ways, ...computed];
}

interface Anchor {
  readonly source: NixSource;
  readonly binding: NixBinding;
  readonly shared: number;
}

/** On a tie, the earlier one comes first. */
function nearestAnchors(sources: readonly NixSource[], option: readonly string[]): readonly Anchor[] {
  let nearest: readonly Anchor[] = [];
  for (const source of sources) {
    for (const binding of source.bindings) {
      const anchor = { source, binding, shared: sharedLength(binding.path, option) };
      const last = nearest[MOST_ANCHORS - 1];
      if (anchor.shared === 0 || (last !== undefined && rank(anchor, option) <= rank(last, option))) continue;
      nearest = [...nearest, anchor].sort((a, b) => rank(b, option) - rank(a, option)).slice(0, MOST_ANCHORS);
    }
  }
  return nearest;
}

/**
 * More shared names rank nearer. On a tie, the enclosing set precedes a neighbour, and a neighbour in the same set precedes a deeper
 * one.
 */
function rank({ binding, shared }: Anchor, option: readonly string[]): number {
  return shared * 100 + (isAround(binding, option) ? 50 : 0) - Math.min(binding.path.length, 40);
}

function sharedLength(path: readonly (string | null)[], option: readonly string[]): number {
  const at = option.findIndex((name, index) => path[index] !== name);
  return at < 0 ? option.length : at;
}

/**
 * The bindings with a computed name that may be one of the option's, deepest first. Nix refuses a second definition of such a name, so
 * the option must go below the first. Reading the result shows which name it was.
 */
function computedAnchors(sources: readonly NixSource[], option: readonly string[]): readonly Anchor[] {
  return sources
    .flatMap((source) =>
      source.bindings.flatMap((binding) => {
        if (binding.path[0] !== option[0]) return [];
        const guessed = binding.path.map((name, at) => name ?? option[at] ?? null);
        const shared = sharedLength(guessed, option);
        const isComputed = binding.path.slice(0, shared).includes(null);
        return isComputed && shared < option.length ? [{ source, binding, shared }] : [];
      }),
    )
    .sort((a, b) => b.shared - a.shared);
}

/** Turns `a.b.c = 1;` into `a.b = { c = 1; STATEMENT };`, if the binding itself has the computed name, and plain names follow. */
function insertByGrouping({ source, binding, shared }: Anchor, statement: ValueText): readonly Proposal[] {
  if (!binding.path.slice(namesAround(source, binding), shared).includes(null)) return [];
  const { path, text, tokens } = source;
  const dot = tokens[tokenFrom(source, binding.valueStart) - 1 - 2 * (binding.path.length - shared)];
  if (dot?.kind !== "symbol" || dot.text !== ".") return [];
  const end = binding.semicolon + 1;
  const { before, behind, isAlone } = surroundings(text, binding.start, end);
  const cut = { path, start: dot.at, end: dot.at + 1, text: "" };
  if (!isAlone) return [[{ ...cut, text: " = { " }, ...insertAt(source, end, ` ${statement(null)} };`)]];
  const inner = before + STEP;
  // Indenting a line of a string would change its value.
  const indents = [...text.slice(dot.at, end).matchAll(/\n(?![\r\n])/g)]
    .map(({ index }) => dot.at + index + 1)
    .filter((at) => tokens[tokenFrom(source, at) - 1]?.kind !== "string-text")
    .flatMap((at) => insertAt(source, at, STEP));
  const closing = insertAt(source, end + behind.length, `\n${inner}${statement(inner)}\n${before}};`);
  return [[...insertAt(source, dot.at, ` = {\n${inner}`), cut, ...indents, ...closing]];
}

type Around = NixBinding & { readonly closing: { readonly kind: "}"; readonly at: number } };

function isAround(binding: NixBinding, option: readonly string[]): binding is Around {
  const { path, closing } = binding;
  return closing?.kind === "}" && path.length < option.length && sharedLength(path, option) === path.length;
}

/** How many names of a binding's path come from the enclosing sets; the binding itself contains the rest. */
function namesAround(source: NixSource, binding: NixBinding): number {
  const around = source.bindings.filter(
    (each) => each !== binding && each.start < binding.start && each.semicolon > binding.semicolon,
  );
  return around.reduce((longest, each) => Math.max(longest, each.path.length), 0);
}

/** Writes one name of a binding, in quotes if it needs them. */
export function writeName(name: string): string {
  return /^[a-zA-Z_][a-zA-Z0-9_'-]*$/.test(name) ? name : writeString(name);
}

/** Writes a string literal. */
export function writeString(text: string): string {
  return `"${text.replaceAll(/["\\]|\$\{/g, "\\$&")}"`;
}

/** Writes a list of one item, on lines of its own where there is room for them. */
export function listOfOne(item: string): ValueText {
  return (indent) => (indent === null ? `[ ${item} ]` : `[\n${indent}${STEP}${item}\n${indent}]`);
}

/** Inserts an item after an existing one, on its own line if the existing one is. */
export function insertItemBehind({ source, start }: NixPiece, item: string): Proposal | null {
  const end = endOfValue(source, start);
  return end === null ? null : insertBehind(source, start, end, () => item);
}

/** Puts an item at the end of the list of a binding. */
export function insertItemInto(source: NixSource, { closing }: NixBinding, item: string): Proposal | null {
  return closing?.kind === "]" ? insertInside(source, closing.at, () => item) : null;
}

/** Removes a piece: with its line if nothing else is on it, else with the preceding whitespace. */
export function removePiece({ source: { path, text }, start, end: valueEnd, binding }: NixPiece): Proposal {
  const end = binding === undefined ? valueEnd : binding.semicolon + 1;
  const { before, isAlone } = surroundings(text, start, end);
  if (!isAlone) return [{ path, start: start - (/[ \t]*$/.exec(before)?.[0].length ?? 0), end, text: "" }];
  const next = text.indexOf("\n", end);
  return [{ path, start: start - before.length, end: next < 0 ? text.length : next + 1, text: "" }];
}

/** Inserts before a closing bracket, on its own line if the bracket is. */
function insertInside(file: TextFile, bracket: number, value: ValueText): Proposal {
  const { before } = surroundings(file.text, bracket, bracket);
  if (before.trim() !== "") return insertAt(file, bracket, `${/\s$/.test(before) ? "" : " "}${value(null)} `);
  return insertAt(file, bracket - before.length, `${before}${STEP}${value(before + STEP)}\n`);
}

function insertBehind(file: TextFile, start: number, end: number, value: ValueText): Proposal {
  const { before, behind, isAlone } = surroundings(file.text, start, end);
  if (!isAlone) return insertAt(file, end, ` ${value(null)}`);
  return insertAt(file, end + behind.length, `\n${before}${value(before)}`);
}

/** The text before and after a piece on its lines, and whether it is only whitespace and a comment. */
function surroundings(text: string, start: number, end: number) {
  const before = text.slice(text.lastIndexOf("\n", start - 1) + 1, start);
  const behind = lineAt(text.slice(end), 1)?.text ?? "";
  return { before, behind, isAlone: before.trim() === "" && /^\s*(?:#.*)?$/.test(behind) };
}
