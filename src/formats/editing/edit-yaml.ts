import {
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  type Pair,
  type Scalar,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { composeYaml, parseYaml } from "#formats/yaml/index.js";
import { memoized } from "#model/index.js";
import { parseIPv6Cidr } from "#model/ip/index.js";
import { insertLines, lineAt, lineOf, markLength, removeLines, type Splice, type TextFile } from "./text.js";

/** One YAML text with the nodes that it is made of, each with its range. */
export interface YamlFile extends TextFile {
  readonly root: unknown;
}

/** Opens a text that the reader can read, to edit it; null for any other. */
export function openYaml(path: string, text: string): YamlFile | null {
  if (parseYaml(text, path).tree === null) return null;
  return { path, text, root: composeYaml(text)?.document?.contents };
}

const pairsByKey = memoized(
  (map: YAMLMap) => new Map(map.items.map((pair) => [isScalar(pair.key) ? pair.key.value : null, pair])),
);

/** The last pair of that key, as the reader takes it. */
export function pairOf(map: unknown, key: string): Pair | null {
  if (!isMap(map)) return null;
  return pairsByKey(map).get(key) ?? null;
}

/** The mapping below a chain of keys, or null. */
export function mapAt(file: YamlFile, keys: readonly string[]): YAMLMap | null {
  let node = file.root;
  for (const key of keys) node = pairOf(node, key)?.value;
  return isMap(node) ? node : null;
}

/** The start offset of a node; -1 if it has no position. */
export function startOf(node: unknown): number {
  if (isPair(node)) return startOf(node.key);
  return isNode(node) && node.range ? node.range[0] : -1;
}

/** Replaces the text of a scalar, keeping its quotes. */
export function setScalar(file: YamlFile, scalar: Scalar, after: string): readonly Splice[] {
  const [start, end] = scalar.range ?? [0, 0];
  const quote = /^['"]/.exec(file.text.slice(start, end))?.[0] ?? "";
  const isSafe = quote !== "" || (String(scalar.value).includes(":") && !/^:|:$/.test(after));
  return [{ path: file.path, start, end, text: isSafe ? quote + after + quote : yamlAddress(after) }];
}

/** Quotes an IPv6 address or network, because YAML 1.1 allows no plain colon inside brackets. Any other text stays. */
function yamlAddress(text: string): string {
  return parseIPv6Cidr(text) === null ? text : `"${text}"`;
}

/** The end of a node, excluding trailing comments and line breaks; an absent value ends where the preceding text does. */
export function endOf(node: unknown, before = startOf(node)): number {
  if (isPair(node)) return endOf(node.value, endOf(node.key, 0) + 1);
  if (!isCollection(node)) return isNode(node) && node.range ? Math.max(node.range[1], before) : before;
  return node.flow === true ? (node.range?.[1] ?? before) : endOf(node.items.at(-1), startOf(node) + 1);
}

/** The column of an offset, counted from 0. */
export function columnOf(text: string, offset: number): number {
  return offset - Math.max(text.lastIndexOf("\n", offset - 1) + 1, markLength(text));
}

/** The number of the line in which a node's text ends. */
export function lastLineOf(file: YamlFile, end: number): number {
  const isBehindBreak = end > 0 && file.text[end - 1] === "\n";
  return lineOf(file.text, isBehindBreak ? end - 1 : end);
}

/** Appends an item: lines under a dash, or text inside brackets. */
export function addItem(file: YamlFile, list: YAMLSeq, item: YamlValue): readonly Splice[] {
  if (list.flow === true) return addInside(file, list, flowText(item));
  return addLines(file, list, (indent) => itemLines(indent, item));
}

/** What is written: a scalar, a list, or a mapping. */
export type YamlValue = string | readonly YamlValue[] | { readonly [key: string]: YamlValue };

/** Whether a value is a list. */
export function isList(value: unknown): value is readonly YamlValue[] {
  return Array.isArray(value);
}

/** Writes a value in one line. */
export function flowText(value: YamlValue): string {
  if (typeof value === "string") return yamlAddress(value);
  if (isList(value)) return `[${value.map(flowText).join(", ")}]`;
  return `{${Object.entries(value)
    .map(([key, text]) => `${key}: ${flowText(text)}`)
    .join(", ")}}`;
}

function itemLines(indent: string, item: YamlValue): readonly string[] {
  if (typeof item === "string" || isList(item)) return [`${indent}- ${flowText(item)}`];
  return Object.entries(item).map(
    ([key, text], index) => `${indent}${index === 0 ? "-" : " "} ${key}: ${flowText(text)}`,
  );
}

/** Appends inside the brackets of a list or mapping. */
function addInside(file: YamlFile, node: YAMLSeq | YAMLMap, added: string): readonly Splice[] {
  const last = node.items.at(-1);
  const start = last === undefined ? startOf(node) + 1 : endOf(last, 0);
  return [{ path: file.path, start, end: start, text: last === undefined ? added : `, ${added}` }];
}

/** Appends a key to a mapping, in the mapping's own style. */
export function addPair(file: YamlFile, map: YAMLMap, key: string, value: YamlValue): readonly Splice[] {
  if (map.flow === true) return addInside(file, map, `${key}: ${flowText(value)}`);
  return addLines(file, map, (indent) =>
    isList(value)
      ? [`${indent}${key}:`, ...value.flatMap((item) => itemLines(`${indent}  `, item))]
      : [`${indent}${key}: ${flowText(value)}`],
  );
}

/** Appends whole lines to a block mapping or list, generated for its indentation. */
export function addLines(
  file: YamlFile,
  node: YAMLMap | YAMLSeq,
  linesFor: (indent: string) => readonly string[],
): readonly Splice[] {
  const indent = " ".repeat(columnOf(file.text, startOf(node)));
  return insertLines(file, lastLineOf(file, endOf(node, 0)), linesFor(indent));
}

/**
 * Removes a pair from a mapping or an item from a list. Inside brackets it also removes the preceding comma, or the following one for
 * the first item.
 */
export function dropItem(file: YamlFile, node: YAMLMap | YAMLSeq, item: unknown): readonly Splice[] {
  const { path, text } = file;
  if (node.flow !== true)
    return removeLines(file, lineOf(text, startOf(item)), lastLineOf(file, endOf(item)));
  const at = node.items.findIndex((one) => startOf(one) === startOf(item));
  const [before, behind] = [node.items[at - 1], node.items[at + 1]];
  const start = before === undefined ? startOf(item) : endOf(before);
  const end = before === undefined && behind !== undefined ? startOf(behind) : endOf(item);
  return [{ path, start, end, text: "" }];
}

/** Replaces a value with an empty list. */
export function setEmptyList(file: YamlFile, pair: Pair): readonly Splice[] {
  const key = endOf(pair.key, 0);
  const colon = file.text.indexOf(":", key);
  const line = lineAt(file.text, lastLineOf(file, endOf(pair)));
  if (colon === -1 || line === null) return [];
  return [{ path: file.path, start: colon + 1, end: Math.max(line.end, colon + 1), text: " []" }];
}
