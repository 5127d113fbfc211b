import { isMap, isScalar, isSeq, type Pair, type YAMLMap } from "yaml";
import {
  addItem,
  columnOf,
  endOf,
  flowText,
  isList,
  lastLineOf,
  pairOf,
  setScalar,
  startOf,
  type YamlFile,
  type YamlValue,
} from "./edit-yaml.js";
import {
  commentsAbove,
  indentOf,
  insertLines,
  lineAt,
  lineOf,
  linesOf,
  removeLines,
  type Splice,
} from "./text.js";

/** Changes to a mapping: null removes a key, a text replaces its value, and a list is appended. */
export interface YamlPatch {
  readonly [key: string]: YamlPatch | YamlValue | null;
}

interface Patching {
  readonly file: YamlFile;
  readonly written: ReadonlyMap<string, readonly string[]>;
  /** The keys that lead to the mapping. */
  readonly path: readonly string[];
}

/**
 * Applies a patch in the file's own style. Missing mappings are created, and those that lose their last key are removed.
 *
 * @param written the lines to use for a new key in a block, by its path joined with `/`.
 * @returns null if nothing would be left.
 */
export function patchYaml(
  file: YamlFile,
  patch: YamlPatch,
  written: Patching["written"] = new Map(),
): readonly Splice[] | null {
  return isMap(file.root) ? patchMap({ file, written, path: [] }, file.root, patch) : [];
}

/** null if nothing is left of the mapping. */
function patchMap(at: Patching, map: YAMLMap, patch: YamlPatch): readonly Splice[] | null {
  const changes = map.items.map((pair) => {
    const value = Object.hasOwn(patch, keyOf(pair)) ? patch[keyOf(pair)] : undefined;
    if (value === null) return null;
    return value === undefined || pair !== pairOf(map, keyOf(pair)) ? [] : patchPair(at, map, pair, value);
  });
  const added = additionsOf(patch).filter(([key]) => pairOf(map, key) === null);
  const firstKept = changes.findIndex((change) => change !== null);
  if (firstKept === -1 && added.length === 0) return changes.length === 0 ? [] : null;
  const { file } = at;
  if (map.flow !== true)
    return [
      ...map.items.flatMap((pair, index) => changes[index] ?? removeLines(file, ...spanOf(file, pair))),
      ...addBlock(at, map, columnOf(file.text, startOf(map)), added),
    ];
  const splice = (start: number, end: number, text = ""): Splice => ({ path: file.path, start, end, text });
  if (firstKept === -1) return [splice(startOf(map), endOf(map), flowText(Object.fromEntries(added)))];
  const drop = (pair: Pair, index: number): Splice =>
    index < firstKept
      ? splice(startOf(pair), startOf(map.items[index + 1]))
      : splice(endOf(map.items[index - 1]), endOf(pair));
  const end = endOf(map.items.at(-1));
  return [
    ...map.items.flatMap((pair, index) => changes[index] ?? drop(pair, index)),
    ...added.map(([key, value]) => splice(end, end, `, ${key}: ${flowText(value)}`)),
  ];
}

function patchPair(
  at: Patching,
  map: YAMLMap,
  pair: Pair,
  value: YamlPatch | YamlValue,
): readonly Splice[] | null {
  const [{ file }, node] = [at, pair.value];
  const replace = (start: number, text: string): Splice => ({
    path: file.path,
    start,
    end: endOf(node),
    text,
  });
  if (typeof value === "string")
    return isScalar(node) && /^\w/.test(value)
      ? setScalar(file, node, value)
      : [replace(startOf(node), value)];
  if (isList(value)) {
    if (!isSeq(node)) return [];
    if (node.items.length === 0) return [replace(startOf(node), flowText(value))];
    return value.flatMap((item) => addItem(file, node, item));
  }
  if (!isMap(node)) return [];
  const below = { ...at, path: [...at.path, keyOf(pair)] };
  const added = additionsOf(value);
  if (node.items.length > 0 || map.flow === true || added.length === 0) return patchMap(below, node, value);
  // `{}` is how a block says that it is empty.
  const column = columnOf(file.text, startOf(pair)) + stepOf(file);
  return [
    replace(file.text.slice(0, startOf(node)).trimEnd().length, ""),
    ...addBlock(below, node, column, added),
  ];
}

type Additions = readonly (readonly [key: string, value: YamlValue])[];

function additionsOf(patch: YamlPatch): Additions {
  return Object.entries(patch).flatMap(([key, value]): Additions => {
    if (value === null) return [];
    if (typeof value === "string" || isList(value)) return [[key, value]];
    const below = additionsOf(value);
    return below.length === 0 ? [] : [[key, Object.fromEntries(below)]];
  });
}

/** Comments that are indented further belong to the last key. */
function addBlock(at: Patching, after: YAMLMap, column: number, added: Additions): readonly Splice[] {
  if (added.length === 0) return [];
  const { file } = at;
  let last = lastLineOf(file, endOf(after));
  while ((/^ *(?=#)/.exec(lineAt(file.text, last + 1)?.text ?? "")?.[0].length ?? 0) > column) last += 1;
  return insertLines(file, last, indented(blockLines(at, added), column));
}

function blockLines(at: Patching, added: Additions): readonly string[] {
  return added.flatMap(([key, value]) => {
    const path = [...at.path, key];
    const written = at.written.get(path.join("/"));
    if (written !== undefined) return written;
    if (typeof value === "string" || isList(value)) return `${key}: ${flowText(value)}`;
    return [`${key}:`, ...indented(blockLines({ ...at, path }, Object.entries(value)), stepOf(at.file))];
  });
}

function indented(lines: readonly string[], columns: number): readonly string[] {
  return lines.map((line) => line && " ".repeat(columns) + line);
}

/** How far the file indents one level. */
function stepOf({ text }: YamlFile): number {
  return /^ +(?=[^\s#])/m.exec(text)?.[0].length ?? 2;
}

/** The lines of a pair in a block, with the comments directly above it. */
function spanOf(file: YamlFile, pair: Pair): readonly [first: number, last: number] {
  return [commentsAbove(file.text, lineOf(file.text, startOf(pair))), lastLineOf(file, endOf(pair))];
}

/** The key of a pair. */
export function keyOf({ key }: Pair): string {
  return isScalar(key) ? String(key.value) : "";
}

/** A pair of a block as it is written, with its comments and without its indentation. */
export function linesOfPair(file: YamlFile, pair: Pair): readonly string[] {
  const column = columnOf(file.text, startOf(pair));
  return linesOf(file.text, ...spanOf(file, pair)).map((line) =>
    line.slice(Math.min(column, indentOf(line).length)),
  );
}

/** A node as a value that can be written in either style. */
export function valueOfNode(file: YamlFile, node: unknown): YamlValue {
  if (isSeq(node)) return node.items.map((item) => valueOfNode(file, item));
  if (isMap(node))
    return Object.fromEntries(
      node.items.map((pair) => [yamlWord(keyOf(pair)), valueOfNode(file, pair.value)]),
    );
  return isScalar(node) ? yamlWord(String(node.value)) : file.text.slice(startOf(node), endOf(node));
}

/** Quotes a text unless it is a plain word even inside brackets. */
export function yamlWord(text: string): string {
  return /^\w[\w./-]*$/.test(text) ? text : JSON.stringify(text);
}
