import { isMap, isScalar, isSeq, type YAMLMap, type YAMLSeq } from "yaml";
import { nodeAt } from "#formats/document/index.js";
import {
  addItem,
  addLines,
  addPair,
  pairOf,
  type Splice,
  setScalar,
  type YamlFile,
} from "#formats/editing/index.js";
import { parseYaml, resolveMergeKeys, type YamlTree } from "#formats/yaml/index.js";
import {
  type DescribedFleet,
  isTreeList,
  isTreeMap,
  mapOf,
  type Tree,
  type TreeComment,
  type TreeMap,
} from "./described.js";
import { followNames } from "./follow-names.js";
import { mergeComments } from "./merge-comments.js";
import type { Removal } from "./remove-entries.js";
import { renderInline, renderMap } from "./render-tree.js";

/** One difference between the file and what was found. */
export interface FleetChange {
  /**
   * `added`, `changed` and `removed` have been applied to the file. `kept`: the operator wrote a different value, which stays.
   * `missing`: the entry is in the file but was not found this time; it stays too.
   */
  readonly kind: "added" | "changed" | "removed" | "kept" | "missing";
  readonly path: readonly string[];
  /** Short forms of the file's value and the discovered value; empty if there is nothing to show. */
  readonly from: string;
  readonly to: string;
}

/** The findings of the previous run and of this one. */
export interface FleetFindings {
  /** null if unknown, in which case the entire file counts as written by the operator. */
  readonly last: DescribedFleet | null;
  readonly now: DescribedFleet;
}

/** The edits to a text, and the changes that they represent. */
export interface MergedFindings {
  readonly splices: readonly Splice[];
  /** To be carried out after the splices. */
  readonly removals: readonly Removal[];
  readonly changes: readonly FleetChange[];
}

/**
 * Updates a fleet file: values that differ from the last findings are changed, and new ones are added with their comments. The
 * operator's additions, changes and deletions are preserved, including whitespace.
 */
export function mergeFindings(file: YamlFile, { last, now }: FleetFindings): MergedFindings {
  const before = last === null ? null : followNames(last, now.tree);
  const merging = new Merging(file, now, before?.tree ?? {});
  if (isMap(file.root)) merging.mergeMap(file.root, [], { last: before?.tree, now: now.tree });
  const removed = merging.changes.filter(({ kind }) => kind === "removed").map(({ path }) => path);
  const comments = before === null ? [] : mergeComments(file, before.comments, now, removed);
  return { splices: [...comments, ...merging.splices], removals: merging.removals, changes: merging.changes };
}

interface Both<T extends Tree> {
  readonly last: T | undefined;
  readonly now: T;
}

/** The state of one merge, kept while a file's edits are computed. */
class Merging {
  readonly changes: FleetChange[] = [];
  readonly splices: Splice[] = [];
  readonly removals: Removal[] = [];
  readonly #file: YamlFile;
  readonly #tree: YamlTree | null;
  readonly #comments: readonly TreeComment[];
  /** Hosts that answered this time, and those that the file had before. */
  readonly #seen: ReadonlySet<string>;
  readonly #known: ReadonlySet<string>;
  /** Hosts that the config files no longer have, and whose entries the operator has not edited. */
  readonly #gone: ReadonlySet<string>;
  readonly #isFromFiles: boolean;

  constructor(file: YamlFile, { tree, comments, isFromFiles }: DescribedFleet, last: TreeMap) {
    this.#file = file;
    this.#tree = readMerged(file);
    this.#comments = comments;
    this.#seen = new Set(Object.keys(mapOf(tree["hosts"])));
    const hosts = mapOf(plain(pairOf(file.root, "hosts")?.value));
    this.#known = new Set(Object.keys(hosts));
    this.#isFromFiles = isFromFiles === true;
    const gone = Object.entries(isFromFiles ? mapOf(last["hosts"]) : {}).filter(
      ([name, host]) => !this.#seen.has(name) && isSame(hosts[name] ?? host, host),
    );
    this.#gone = new Set(gone.map(([name]) => name));
  }

  mergeMap(map: YAMLMap, path: readonly string[], { last = {}, now }: Both<TreeMap>): void {
    // An entry that was there before and is now missing was removed by the operator.
    const added = Object.entries(now).filter(
      ([key]) => !this.#has([...path, key]) && last[key] === undefined,
    );
    // In a flow mapping, a key cannot be inserted where the preceding one is removed.
    if (map.flow === true && added.length > 0 && isSame(plain(map), last)) {
      this.#replace(map, path, now);
      return;
    }
    const additions = this.#add(map, path, Object.fromEntries(added));
    for (const [key, value] of Object.entries(now)) {
      if (map.has(key)) this.#mergeKey(map, [...path, key], { last: last[key], now: value });
    }
    for (const [key, value] of Object.entries(last)) {
      if (now[key] === undefined && map.has(key)) this.#mergeGone(map, [...path, key], value);
    }
    // A mapping ends where its last value ends, so additions to that value must come first.
    this.splices.push(...additions);
  }

  /** A key merged in by `<<` also counts as written by the operator. */
  #has(path: readonly string[]): boolean {
    return this.#tree !== null && nodeAt(this.#tree, path) !== null;
  }

  #add(map: YAMLMap, path: readonly string[], added: TreeMap): readonly Splice[] {
    const comments = this.#comments;
    const entries = Object.entries(added);
    const [first] = entries;
    if (first === undefined) return [];
    // The first key gets its own separator; the others follow it as text.
    const inLine = renderInline(added)
      .slice("{ ".length, -" }".length)
      .slice(`${renderInline(first[0])}: `.length);
    for (const [key, value] of entries) this.#note("added", [...path, key], { from: "", to: short(value) });
    return map.flow === true
      ? addPair(this.#file, map, first[0], inLine)
      : addLines(this.#file, map, (indent) => renderMap(added, { path, indent, comments }));
  }

  /** Rewrites an entire mapping or list in flow style. */
  #replace(node: YAMLMap | YAMLSeq, path: readonly string[], now: Tree): void {
    const [start, last] = node.range ?? [0, 0];
    const end = start + this.#file.text.slice(start, last).trimEnd().length;
    this.splices.push({ path: this.#file.path, start, end, text: renderInline(now) });
    this.#note("changed", path, { from: short(plain(node)), to: short(now) });
  }

  #mergeKey(map: YAMLMap, path: readonly string[], { last, now }: Both<Tree>): void {
    const node = pairOf(map, path.at(-1) ?? "")?.value;
    if (isMap(node) && isTreeMap(now)) {
      this.mergeMap(node, path, { last: isTreeMap(last) ? last : undefined, now });
    } else if (isSeq(node) && isTreeList(now)) {
      this.#mergeList(node, path, { last: isTreeList(last) ? last : undefined, now });
    } else this.#mergeValue(node, path, { last, now });
  }

  #mergeValue(node: unknown, path: readonly string[], { last, now }: Both<Tree>): void {
    const current = plain(node);
    if (isSame(current, now)) return;
    const words = { from: short(current), to: short(now) };
    const isOurs = last !== undefined && isSame(current, last);
    if (isOurs && isScalar(node) && !isTreeMap(now) && !isTreeList(now)) {
      const text = node.type === "PLAIN" ? renderInline(now) : String(now);
      this.splices.push(...setScalar(this.#file, node, text));
      this.#note("changed", path, words);
    } else if (isOurs || last === undefined || !isSame(last, now)) this.#note("kept", path, words);
  }

  /** A host that is silent in this run stays in the fleet. For a host that answered, facts that no longer hold are removed. */
  #mergeGone(map: YAMLMap, path: readonly string[], last: Tree): void {
    const pair = pairOf(map, path.at(-1) ?? "");
    if (pair === null || path.length === 1) return;
    const isOurs = isSame(plain(pair.value), last);
    if (path[0] === "segments" && path.length === 2 && isMap(pair.value))
      this.#mergeGoneSegment(map, path, last);
    else if (isOurs && (path.length > 2 || this.#isFromFiles)) this.#drop(map, path, last);
    else if (path.length === 2) this.#note("missing", path, { from: "", to: "" });
  }

  #mergeGoneSegment(map: YAMLMap, path: readonly string[], last: Tree): void {
    const ports = map.getIn([path.at(-1), "ports"]);
    if (!isSeq(ports)) return;
    const before = isTreeMap(last) && isTreeList(last["ports"]) ? last["ports"] : [];
    const isMoved = before.every((port) => this.#isKnownNow(port)) && isSame(plain(ports), before);
    if (isMoved) this.#drop(map, path, last);
    else this.#mergeList(ports, [...path, "ports"], { last: before, now: [] });
  }

  #drop(map: YAMLMap, path: readonly string[], last: Tree): void {
    const pair = pairOf(map, path.at(-1) ?? "");
    if (pair !== null) this.removals.push({ path: path.slice(0, -1), index: map.items.indexOf(pair) });
    this.#note("removed", path, { from: short(last), to: "" });
  }

  /** A list that no run wrote belongs to the operator: only hosts that are new to the file are added. */
  #mergeList(list: YAMLSeq, path: readonly string[], { last, now }: Both<readonly Tree[]>): void {
    const keys = (items: readonly Tree[]): ReadonlySet<string> => new Set(items.map(keyOf));
    const current = list.items.map(plain);
    if (list.flow === true && last !== undefined && isSame(current, last) && !isSame(last, now)) {
      if (last.every((item) => this.#isKnownNow(item))) this.#replace(list, path, now);
      return;
    }
    const [before, after, held] = [keys(last ?? []), keys(now), keys(current)];
    const added = now.filter((item) => {
      const isNew = !held.has(keyOf(item)) && !before.has(keyOf(item));
      return isNew && (last !== undefined || this.#isNewHost(item));
    });
    const texts = added.map(renderInline);
    if (list.flow === true && texts.length > 0)
      this.splices.push(...addItem(this.#file, list, texts.join(", ")));
    else this.splices.push(...texts.flatMap((text) => addItem(this.#file, list, text)));
    for (const item of added) this.#note("added", path, { from: "", to: short(item) });
    for (const item of last ?? []) {
      const index = current.findIndex((one) => keyOf(one) === keyOf(item));
      if (index === -1 || after.has(keyOf(item)) || !this.#isKnownNow(item)) continue;
      this.removals.push({ path, index });
      this.#note("removed", path, { from: short(item), to: "" });
    }
    if (path[0] === "segments") this.#mergePorts(list, path, { last, now });
  }

  /** A port that stays in its segment may be in another VLAN now. */
  #mergePorts(list: YAMLSeq, path: readonly string[], { last = [], now }: Both<readonly Tree[]>): void {
    const [ours, found] = [new Set(last.map(canonical)), new Map(now.map((port) => [keyOf(port), port]))];
    for (const node of list.items) {
      const port = found.get(keyOf(plain(node)));
      if (port === undefined || ours.has(canonical(port)) || isSame(plain(node), port)) continue;
      if (isMap(node) && ours.has(canonical(plain(node)))) this.#replace(node, path, port);
      else this.#note("kept", path, { from: short(plain(node)), to: short(port) });
    }
  }

  /** There is no new information on items of a host that did not answer this time. */
  #isKnownNow(item: Tree): boolean {
    const host = isTreeMap(item) ? item["host"] : undefined;
    return typeof host !== "string" || this.#seen.has(host) || this.#gone.has(host);
  }

  #isNewHost(item: Tree): boolean {
    const host = isTreeMap(item) ? item["host"] : item;
    return typeof host === "string" && this.#seen.has(host) && !this.#known.has(host);
  }

  #note(kind: FleetChange["kind"], path: readonly string[], words: Pick<FleetChange, "from" | "to">): void {
    this.changes.push({ kind, path, ...words });
  }
}

/** The contents of a file, with aliases and merge keys expanded. */
export function readMerged({ path, text }: YamlFile): YamlTree | null {
  const { tree } = parseYaml(text, path);
  return tree === null ? null : resolveMergeKeys(tree);
}

/** The value of a node as written; aliases are not resolved. */
function plain(node: unknown): Tree {
  if (isSeq(node)) return node.items.map(plain);
  if (isMap(node))
    return Object.fromEntries(node.items.map(({ key, value }) => [String(plain(key)), plain(value)]));
  return isScalar(node) ? String(node.value ?? "") : String(node ?? "");
}

/** The identity of a list item. A member keeps it when its slice changes. */
function keyOf(item: Tree): string {
  if (!isTreeMap(item)) return String(item);
  const { host, link } = item;
  if (typeof host !== "string") return canonical(item);
  return typeof link === "string" ? `${host} ${link}` : host;
}

function isSame(one: Tree, other: Tree): boolean {
  return canonical(one) === canonical(other);
}

/** Ignores the type and case of YAML scalars. */
function canonical(tree: Tree): string {
  if (isTreeList(tree)) return `[${tree.map(canonical).join()}]`;
  if (!isTreeMap(tree)) return JSON.stringify(String(tree).toLowerCase());
  return `{${Object.entries(tree)
    .map(([key, value]) => `${key}:${canonical(value)}`)
    .sort()
    .join()}}`;
}

const SHORT = 60;

/** A value formatted for one line of a list; empty if it is too long. */
function short(tree: Tree): string {
  const text = renderInline(tree);
  return text.length <= SHORT ? text : "";
}
