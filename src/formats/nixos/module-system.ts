import { type ConfigurationTree, cached, type Source } from "#model/index.js";
import { collectModules, type NixModule } from "./collect-modules.js";
import {
  declaredNames,
  hasType,
  isDeclaredGroup,
  isOpenAt,
  isOwnOption,
  optionPart,
  submodulesOfList,
} from "./declared-options.js";
import { winningDefinitions } from "./definitions.js";
import { applyValue } from "./evaluate.js";
import {
  definitionsAt,
  isDefined,
  isPlainSet,
  type ModuleDefinitions,
  unknownDefinitions,
} from "./find-definitions.js";
import { outsideArgument } from "./foreign-modules.js";
import { builtin } from "./functions.js";
import { mergeLeaf, undefinedAt } from "./merge-leaf.js";
import type { OpenSession } from "./open-session.js";
import { updateAttributes } from "./operators.js";
import { holdsModules } from "./option-paths.js";
import { DEEPEST_EVALUATION } from "./session.js";
import { entriesOf, entryAt, valueAt } from "./set-parts.js";
import {
  type AttributesValue,
  attributes,
  attributesOf,
  delay,
  type Entry,
  entryOf,
  force,
  forced,
  type ListValue,
  later,
  list,
  type Thunk,
  text,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** The merged configuration of a module and all it imports. */
export interface MergedConfiguration {
  /** `config`: attributes all the way down, computed on access. */
  readonly root: Value;
  /** ModuleDefinitions that are skipped because their value is unknown, by path. */
  readonly unknownAt: (path: readonly string[]) => readonly UnknownValue[];
  /** The names of the options that the modules themselves declare below a path. */
  readonly declaredAt: (path: readonly string[]) => readonly string[];
  /** Whether a path is in an option that the modules themselves declare. */
  readonly isOwn: (path: readonly string[]) => boolean;
  /** Whether a module declares options with unknown names along a path. */
  readonly hasUnknownOptions: (path: readonly string[]) => boolean;
}

interface Merge extends ModuleDefinitions {
  readonly open: OpenSession;
  /** Nobody reports the definitions that are skipped, so each makes its value unknown. */
  readonly isStrict: boolean;
  readonly values: Map<string, Thunk>;
}

/** Reads the module at `root`, follows its imports and merges them as lib/modules.nix does, without option types. */
export function mergeModules(
  root: Entry,
  open: OpenSession,
  tree: ConfigurationTree,
  special: ReadonlyMap<string, Entry> = new Map(),
): MergedConfiguration {
  const merge = startMerge(root, { open, tree, special, isStrict: false });
  return {
    root: configurationAt(merge, []),
    unknownAt: (path) => unknownDefinitions(merge, path),
    declaredAt: (path) => declaredNames(merge, path),
    isOwn: (path) => path.some((_, at) => isOwnOption(merge, path.slice(0, at + 1))),
    hasUnknownOptions: (path) => merge.collected().some(({ options }) => isOpenAt(forced(options), path)),
  };
}

interface MergeSetting extends Pick<Merge, "open" | "isStrict"> {
  readonly tree: ConfigurationTree;
  readonly special: ReadonlyMap<string, Entry>;
}

function startMerge(root: Entry, { open, tree, special, isStrict }: MergeSetting): Merge {
  let modules: readonly NixModule[] | null = null;
  const collecting = delay(() => {
    const given = {
      config: merge.configAt([]),
      given: (name: string) => (modules === null ? null : moduleArgument(merge, name)),
      lib: later(() => withEvalModules(open, tree)),
      special,
    };
    modules = collectModules(root, { open, tree, given });
    return { kind: "null" };
  });
  const merge = mergeOf(open, isStrict, () => {
    force(collecting);
    return modules ?? [];
  });
  return merge;
}

function mergeOf(open: OpenSession, isStrict: boolean, collected: Merge["collected"]): Merge {
  const merge: Merge = {
    open,
    isStrict,
    collected,
    definitions: new Map(),
    lib: open.prelude.lib,
    configAt: (path) => later(() => configurationAt(merge, path)),
    options: new Map(),
    values: new Map(),
  };
  return merge;
}

/** `lib`, with the function that merges modules. Of its result, only `config` is known. */
export function withEvalModules(open: OpenSession, tree: ConfigurationTree): Value {
  const evalModules = builtin(["set"], (given) => {
    const modules = entryAt(given, "modules");
    if (modules === null) return unknown("`lib.evalModules` is given no `modules`");
    const root = entryOf(attributes([["imports", modules]]), modules.source);
    const special = entriesOf(valueAt(given, "specialArgs"));
    const config = later(() =>
      configurationAt(startMerge(root, { open, tree, special, isStrict: true }), []),
    );
    return attributes([["config", config]], (name) =>
      unknown(`\`${name}\` of \`lib.evalModules\` cannot be evaluated without nix`),
    );
  });
  return updateAttributes(forced(open.prelude.lib), attributesOf({ evalModules }));
}

function moduleArgument(merge: Merge, name: string): Value | null {
  const path = ["_module", "args", name];
  if (definitionsAt(merge, path).length > 0) return configurationAt(merge, path);
  return unknownDefinitions(merge, path.slice(0, -1)).length > 0 ? outsideArgument(name) : null;
}

/** The value of `config.PATH`. */
function configurationAt(merge: Merge, path: readonly string[]): Value {
  return force(cached(merge.values, path.join("\0"), () => delay(() => computeValue(merge, path))));
}

/** Counts as one level of evaluation: options that refer to each other nest the engine's stack too. */
function computeValue(merge: Merge, path: readonly string[]): Value {
  const { budget } = merge.open.session;
  if (budget.depth >= DEEPEST_EVALUATION) return unknown("references between options are nested too deeply");
  budget.depth++;
  const merged = mergedValue(merge, path);
  const apply = optionPart(merge, path, "apply");
  const value = apply === null ? merged : applyValue(forced(apply), entryOf(merged));
  budget.depth--;
  return value;
}

function mergedValue(merge: Merge, path: readonly string[]): Value {
  const found = definitionsAt(merge, path);
  const skipped = findSkipped(merge, path);
  if (skipped !== undefined) return skipped;
  if (found.length === 0)
    return isDeclaredGroup(merge, path) || path.length === 0 ? node(merge, path) : undefinedAt(path);
  if (
    hasType(merge, path, "module") &&
    found.some(({ entry }) => ["function", "path"].includes(forced(entry).kind))
  )
    return unknown(`the modules of \`${path.join(".")}\` cannot be evaluated without nix`);
  if (holdsModules(path) || hasType(merge, path, "deferred"))
    return attributesOf({ imports: list(winningDefinitions(found).map(({ entry }) => entry)) });
  if (found.some((definition) => isPlainSet(forced(definition.entry)))) return node(merge, path);
  const value = mergeLeaf(path, winningDefinitions(found), merge.open.session);
  const type = submodulesOfList(merge, path);
  return type === null || value.kind !== "list" ? value : mergeItems(value, type, merge.open);
}

/** Each item of a `listOf` is merged like an option of its own, and exists only if a definition applies; lib/types.nix. */
function mergeItems({ items, rest }: ListValue, type: Value, open: OpenSession): Value {
  const options = entryOf(attributesOf({ item: attributesOf({ _type: text("option"), type }) }));
  const merged: Entry[] = [];
  let unsure = rest;
  for (const item of items) {
    const modules = [{ options, config: entryOf(attributes([["item", item]])) }];
    const merge = mergeOf(open, true, () => modules);
    const holding = isDefined(merge, ["item"]);
    if (holding === true)
      merged.push(later(() => orAsWritten(configurationAt(merge, ["item"]), item), item.source));
    else if (holding !== false) unsure ??= holding;
  }
  return list(merged, unsure);
}

/** If its submodule cannot be read, an item has what it states, and perhaps more. */
function orAsWritten(merged: Value, item: Entry): Value {
  const written = forced(item);
  return merged.kind === "unknown" && isPlainSet(written)
    ? attributes(entriesOf(written), () => merged)
    : merged;
}

/** An unknown definition of an option, or of a group above it, may override what was read. Those of NixOS' options are reported instead. */
function findSkipped(merge: Merge, path: readonly string[]): UnknownValue | undefined {
  if (merge.isStrict) return unknownDefinitions(merge, path)[0];
  if (!isOwnOption(merge, path)) return undefined;
  return path.flatMap((_, depth) => unknownDefinitions(merge, path.slice(0, depth + 1)))[0];
}

/** Attributes whose names and values are merged on access. */
function node(merge: Merge, path: readonly string[]): AttributesValue {
  let entries: ReadonlyMap<string, Entry> | null = null;
  if (hasType(merge, path, "strict")) return definedNames(merge, path);
  const rest = (name: string): UnknownValue => {
    const value = configurationAt(merge, [...path, name]);
    return value.kind === "unknown" ? value : undefinedAt([...path, name]);
  };
  return {
    kind: "attributes",
    get entries() {
      entries ??= childEntries(merge, path);
      return entries;
    },
    rest: hasType(merge, path, "each") || hasType(merge, path, "module") ? null : rest,
  };
}

/** Of `attrsOf`, a name exists only if one of its definitions applies. */
function definedNames(merge: Merge, path: readonly string[]): AttributesValue {
  const entries = new Map<string, Entry>();
  let rest: AttributesValue["rest"] = null;
  for (const [name, entry] of childEntries(merge, path)) {
    const holding = isDefined(merge, [...path, name]);
    if (holding === true) entries.set(name, entry);
    else if (holding !== false) rest = () => unknown(holding.reason, holding.source);
  }
  return attributes(entries, rest);
}

function childEntries(merge: Merge, path: readonly string[]): ReadonlyMap<string, Entry> {
  const sources = new Map<string, Source | null>();
  for (const definition of definitionsAt(merge, path)) {
    const value = forced(definition.entry);
    if (value.kind !== "attributes") continue;
    for (const [name, entry] of value.entries) if (!sources.has(name)) sources.set(name, entry.source);
  }
  for (const name of declaredNames(merge, path))
    if (!sources.has(name)) sources.set(name, optionPart(merge, [...path, name], "default")?.source ?? null);
  return new Map(
    [...sources].map(([name, source]) => [
      name,
      later(() => configurationAt(merge, [...path, name]), source),
    ]),
  );
}
