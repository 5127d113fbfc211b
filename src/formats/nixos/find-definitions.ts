import type { NixModule } from "./collect-modules.js";
import {
  type Declarations,
  hasType,
  isDeclaredGroup,
  isOwnOption,
  optionPart,
  optionsAt,
  setBySubmodule,
} from "./declared-options.js";
import {
  definitionOf,
  holdingOf,
  type OptionDefinition,
  openDefinition,
  winningDefinitions,
} from "./definitions.js";
import { markOf, OPTION_DEFAULT_PRIORITY } from "./lib-modules.js";
import { isGateway, isOfOneLink, isPrefix } from "./option-paths.js";
import { attributes, entryOf, forced, type UnknownValue, unknown, type Value } from "./value.js";

/** The modules, and the definitions that were looked up so far. */
export interface ModuleDefinitions extends Declarations {
  readonly collected: () => readonly NixModule[];
  readonly definitions: Map<string, readonly OptionDefinition[]>;
}

/**
 * The unwrapped definitions at a path. Above the option level their priorities are propagated down; from that level on, only the
 * winners are followed.
 */
export function definitionsAt(
  merge: ModuleDefinitions,
  path: readonly string[],
): readonly OptionDefinition[] {
  const key = path.join("\0");
  const known = merge.definitions.get(key);
  if (known !== undefined) return known;
  merge.definitions.set(key, []);
  const written =
    path.length === 0
      ? merge.collected().map((found) => definitionOf(found.config))
      : childDefinitions(merge, path);
  const opened = written.flatMap((definition) => openDefinition(definition));
  const winners = isAboveOptions(merge, path) ? opened : winningDefinitions(opened);
  // A submodule without any definition is empty, but a name of `attrsOf` is then missing.
  const isEmpty = winners.length === 0 && isDeclaredGroup(merge, path.slice(0, -1));
  const ofType =
    isEmpty || winners.some(({ entry }) => isPlainSet(forced(entry)))
      ? optionsAt(merge, path).flatMap((option) => setBySubmodule(option, path, merge))
      : [];
  const found = [
    ...(isGateway(path) ? asSets(winners) : winners),
    ...ofType.flatMap((entry) => openDefinition(definitionOf(entry))),
  ];
  // They are the modules of a submodule, so their order is reversed once more.
  if (isOfOneLink(path) || hasType(merge, path, "module")) found.reverse();
  merge.definitions.set(key, found);
  return found;
}

/** One module may give a gateway as a string, and another its interface. */
function asSets(definitions: readonly OptionDefinition[]): readonly OptionDefinition[] {
  if (!definitions.some(({ entry }) => isPlainSet(forced(entry)))) return definitions;
  return definitions.map(({ entry, ...marks }) => ({
    ...marks,
    entry: forced(entry).kind === "string" ? entryOf(attributes([["address", entry]]), entry.source) : entry,
  }));
}

function isAboveOptions(merge: ModuleDefinitions, path: readonly string[]): boolean {
  return isPrefix(path) && !isOwnOption(merge, path);
}

function childDefinitions(merge: ModuleDefinitions, path: readonly string[]): readonly OptionDefinition[] {
  const parent = path.slice(0, -1);
  const name = path.at(-1) ?? "";
  const isHandedDown = isAboveOptions(merge, parent);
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

/** Whether any definition at a path applies, or the condition that leaves this open. */
export function isDefined(merge: ModuleDefinitions, path: readonly string[]): boolean | UnknownValue {
  const holdings = childDefinitions(merge, path).flatMap((one) => openDefinition(one).map(holdingOf));
  return holdings.includes(true) || (holdings.find((holding) => holding !== false) ?? false);
}

/** The definitions at a path that may apply, and that cannot be read in full. */
export function unknownDefinitions(
  merge: ModuleDefinitions,
  path: readonly string[],
): readonly UnknownValue[] {
  return definitionsAt(merge, path).flatMap((definition) => {
    const value = forced(definition.entry);
    const why =
      value.kind === "unknown" ? value : value.kind === "attributes" ? (value.rest?.("") ?? null) : null;
    if (why === null || holdingOf(definition) === false) return [];
    return [unknown(why.reason, definition.entry.source ?? why.source)];
  });
}

/** Whether a value is a set that is no `mkIf`, `mkMerge` or the like. */
export function isPlainSet(value: Value): boolean {
  return value.kind === "attributes" && markOf(value) === null;
}
