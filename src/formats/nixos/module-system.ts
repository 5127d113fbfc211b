import { type ConfigurationTree, cached, type Source } from "#model/index.js";
import { collectModules, type NixModule } from "./collect-modules.js";
import { declaredAt, groupOf, isOpenAt, type SubmoduleArguments } from "./declared-options.js";
import {
  definitionOf,
  holdingOf,
  type OptionDefinition,
  openDefinition,
  winningDefinitions,
} from "./definitions.js";
import { applyValue } from "./evaluate.js";
import { builtin } from "./functions.js";
import { markOf, OPTION_DEFAULT_PRIORITY } from "./lib-modules.js";
import { mergeLeaf, undefinedAt } from "./merge-leaf.js";
import type { OpenSession } from "./open-session.js";
import { updateAttributes } from "./operators.js";
import { holdsModules, isPrefix } from "./option-paths.js";
import { DEEPEST_EVALUATION } from "./session.js";
import { entriesOf, entryAt, namesOf, valueAt } from "./set-parts.js";
import {
  type AttributesValue,
  attributes,
  attributesOf,
  delay,
  type Entry,
  entryOf,
  force,
  forced,
  later,
  list,
  type Thunk,
  type UnknownValue,
  unknown,
  type Value,
} from "./value.js";

/** The merged configuration of a module and all it imports. */
export interface MergedConfiguration {
  /** `config`: attributes all the way down, computed on access. */
  readonly root: Value;
  /** Definitions that are skipped because their value is unknown, by path. */
  readonly unknownAt: (path: readonly string[]) => readonly UnknownValue[];
  /** The names of the options that the modules themselves declare below a path. */
  readonly declaredAt: (path: readonly string[]) => readonly string[];
  /** Whether a module declares options with unknown names along a path. */
  readonly hasUnknownOptions: (path: readonly string[]) => boolean;
}

interface Merge {
  readonly modules: Thunk;
  readonly open: OpenSession;
  /** Nobody reports the definitions that are skipped, so each makes its value unknown. */
  readonly isStrict: boolean;
  readonly collected: () => readonly NixModule[];
  readonly definitions: Map<string, readonly OptionDefinition[]>;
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
    hasUnknownOptions: (path) => merge.collected().some(({ options }) => isOpenAt(forced(options), path)),
  };
}

interface MergeSetting extends Pick<Merge, "open" | "isStrict"> {
  readonly tree: ConfigurationTree;
  readonly special: ReadonlyMap<string, Entry>;
}

function startMerge(root: Entry, { open, tree, special, isStrict }: MergeSetting): Merge {
  let modules: readonly NixModule[] | null = null;
  const merge: Merge = {
    open,
    isStrict,
    modules: delay(() => {
      const given = {
        config: later(() => configurationAt(merge, [])),
        given: (name: string) => moduleArgument(merge, name),
        lib: later(() => withEvalModules(open, tree)),
        special,
      };
      modules = collectModules(root, { open, tree, given });
      return { kind: "null" };
    }),
    collected: () => {
      force(merge.modules);
      return modules ?? [];
    },
    definitions: new Map(),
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
  return definitionsAt(merge, path).length === 0 ? null : configurationAt(merge, path);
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
  const skipped = merge.isStrict ? findSkipped(merge, path) : undefined;
  if (skipped !== undefined) return skipped;
  if (found.length === 0)
    return isDeclaredGroup(merge, path) || path.length === 0 ? node(merge, path) : undefinedAt(path);
  if (holdsModules(path))
    return attributesOf({ imports: list(winningDefinitions(found).map(({ entry }) => entry)) });
  if (found.some((definition) => isPlainSet(forced(definition.entry)))) return node(merge, path);
  return mergeLeaf(path, winningDefinitions(found), merge.open.session);
}

function findSkipped(merge: Merge, path: readonly string[]): UnknownValue | undefined {
  const given = argumentsOf(merge);
  const setsItself = merge.collected().some(({ options }) => {
    const option = declaredAt(options, path, given);
    return entryAt(option, "type", "module") !== null && groupOf(option, path, given).kind !== "attributes";
  });
  return setsItself
    ? unknown(`the submodule \`${path.join(".")}\` cannot be evaluated without nix`)
    : unknownDefinitions(merge, path)[0];
}

function isPlainSet(value: Value): boolean {
  return value.kind === "attributes" && markOf(value) === null;
}

/** Attributes whose names and values are merged on access. */
function node(merge: Merge, path: readonly string[]): AttributesValue {
  let entries: ReadonlyMap<string, Entry> | null = null;
  return {
    kind: "attributes",
    get entries() {
      entries ??= childEntries(merge, path);
      return entries;
    },
    rest: (name) => {
      const value = configurationAt(merge, [...path, name]);
      return value.kind === "unknown" ? value : undefinedAt([...path, name]);
    },
  };
}

function childEntries(merge: Merge, path: readonly string[]): ReadonlyMap<string, Entry> {
  const sources = new Map<string, Source | null>();
  for (const definition of definitionsAt(merge, path)) {
    const value = forced(definition.entry);
    if (value.kind !== "attributes") continue;
    for (const [name, entry] of value.entries) if (!sources.has(name)) sources.set(name, entry.source);
  }
  for (const name of declaredNames(merge, path)) if (!sources.has(name)) sources.set(name, null);
  return new Map(
    [...sources].map(([name, source]) => [
      name,
      later(() => configurationAt(merge, [...path, name]), source),
    ]),
  );
}

/**
 * The unwrapped definitions at a path. Above the option level their priorities are propagated down; from that level on, only the
 * winners are followed.
 */
function definitionsAt(merge: Merge, path: readonly string[]): readonly OptionDefinition[] {
  const key = path.join("\0");
  const known = merge.definitions.get(key);
  if (known !== undefined) return known;
  merge.definitions.set(key, []);
  const written =
    path.length === 0
      ? merge.collected().map((found) => definitionOf(found.config))
      : childDefinitions(merge, path);
  const opened = written.flatMap((definition) => openDefinition(definition));
  const found = isPrefix(path) ? opened : winningDefinitions(opened);
  merge.definitions.set(key, found);
  return found;
}

function childDefinitions(merge: Merge, path: readonly string[]): readonly OptionDefinition[] {
  const parent = path.slice(0, -1);
  const name = path.at(-1) ?? "";
  const isHandedDown = isPrefix(parent);
  const children: OptionDefinition[] = [];
  for (const definition of definitionsAt(merge, parent)) {
    const value = forced(definition.entry);
    const entry = value.kind === "attributes" ? value.entries.get(name) : undefined;
    if (entry === undefined) continue;
    const inherited = isHandedDown
      ? definition
      : { ...definitionOf(entry), conditions: definition.conditions };
    children.push({ ...inherited, entry });
  }
  const fallback = optionPart(merge, path, "default");
  return fallback === null ? children : [...children, definitionOf(fallback, OPTION_DEFAULT_PRIORITY)];
}

function optionPart(merge: Merge, path: readonly string[], name: "default" | "apply"): Entry | null {
  const given = argumentsOf(merge);
  for (const { options } of merge.collected()) {
    const option = declaredAt(options, path, given);
    const entry = markOf(option) === "option" ? entryAt(option, name) : null;
    if (entry !== null) return entry;
  }
  return null;
}

function isDeclaredGroup(merge: Merge, path: readonly string[]): boolean {
  return declaredNames(merge, path).length > 0;
}

/** The names of options, and of groups of options, that the modules declare below a path. */
function declaredNames(merge: Merge, path: readonly string[]): readonly string[] {
  const given = argumentsOf(merge);
  return merge
    .collected()
    .flatMap(({ options }) => namesOf(groupOf(declaredAt(options, path, given), path, given)));
}

function argumentsOf(merge: Merge): SubmoduleArguments {
  return { lib: merge.open.prelude.lib, configAt: (path) => later(() => configurationAt(merge, path)) };
}

function unknownDefinitions(merge: Merge, path: readonly string[]): readonly UnknownValue[] {
  return definitionsAt(merge, path).flatMap((definition) => {
    const value = forced(definition.entry);
    const why =
      value.kind === "unknown" ? value : value.kind === "attributes" ? (value.rest?.("") ?? null) : null;
    if (why === null || holdingOf(definition) === false) return [];
    return [unknown(why.reason, definition.entry.source ?? why.source)];
  });
}
