import { cached } from "#model/index.js";
import { applyValue } from "./evaluate.js";
import { outsideArgument } from "./foreign-modules.js";
import { builtin, type FunctionTable } from "./functions.js";
import { markOf } from "./lib-modules.js";
import { mayBeOfNixos } from "./option-types.js";
import { entryAt, namesOf, valueAt } from "./set-parts.js";
import {
  attributes,
  attributesOf,
  type Entry,
  entryOf,
  forced,
  lazy,
  NULL,
  text,
  unknown,
  type Value,
} from "./value.js";

/** The functions of `lib.types` that lead to further options, whose defaults count. */
export const TYPE_FUNCTIONS: FunctionTable = {
  attrsOf: lazy((each) => attributes(Object.entries({ each, strict: each }))),
  deferredModule: attributesOf({ deferred: NULL }),
  lazyAttrsOf: lazy((each) => attributes([["each", each]])),
  listOf: lazy((item) => attributes([["item", item]])),
  nonEmptyListOf: lazy((item) => attributes([["item", item]])),
  nullOr: lazy(forced),
  submodule: builtin(["lazy"], (module) => attributes([["module", module]])),
};

/** The arguments of a submodule, other than its name. */
interface SubmoduleArguments {
  readonly lib: Entry;
  readonly configAt: (path: readonly string[]) => Entry;
}

/** The modules that declare options, and the declarations that were looked up so far. */
export interface Declarations extends SubmoduleArguments {
  readonly collected: () => readonly { readonly options: Entry }[];
  readonly options: Map<string, readonly Value[]>;
}

/** The declarations of the option at a path. */
export function optionsAt(from: Declarations, path: readonly string[]): readonly Value[] {
  if (path.length === 0) return [];
  return cached(from.options, path.join("\0"), () =>
    from
      .collected()
      .map(({ options }) => declaredAt(options, path, from))
      .filter((option) => markOf(option) === "option"),
  );
}

/** One attribute of that option. */
export function optionPart(
  from: Declarations,
  path: readonly string[],
  name: "default" | "apply",
): Entry | null {
  return optionsAt(from, path).flatMap((option) => entryAt(option, name) ?? [])[0] ?? null;
}

/** Whether the modules declare an option here as a set by name (`each`), as one that is not lazy (`strict`), as a submodule, or as a module for later. */
export function hasType(
  from: Declarations,
  path: readonly string[],
  kind: "each" | "strict" | "module" | "deferred",
): boolean {
  return isOwnOption(from, path) && optionsAt(from, path).every((option) => entryAt(option, "type", kind));
}

/** The type of the items of an own list option; null unless it leads to a submodule. */
export function submodulesOfList(from: Declarations, path: readonly string[]): Value | null {
  const [option = NULL] = optionsAt(from, path);
  const type = valueAt(option, "type", "item");
  let inner = type;
  // A type may contain itself.
  for (let depth = 0; depth < DEEPEST_TYPE && inner.kind === "attributes"; depth++) {
    if (entryAt(inner, "module") !== null) return isOwnOption(from, path) ? type : null;
    inner = valueAt(inner, entryAt(inner, "each") === null ? "item" : "each");
  }
  return null;
}

const DEEPEST_TYPE = 8;

/** Whether the modules declare an option here. Without a default, they may only be extending one of NixOS. */
export function isOwnOption(from: Declarations, path: readonly string[]): boolean {
  return (
    optionsAt(from, path).length > 0 &&
    path[0] !== "flake" &&
    (!mayBeOfNixos(path) || path.some((_, at) => optionPart(from, path.slice(0, at + 1), "default") !== null))
  );
}

/** The names of options, and of groups of options, that the modules declare below a path. */
export function declaredNames(from: Declarations, path: readonly string[]): readonly string[] {
  return from
    .collected()
    .flatMap(({ options }) => namesOf(groupOf(declaredAt(options, path, from), path, from)));
}

/** Whether the modules declare any option below a path. */
export function isDeclaredGroup(from: Declarations, path: readonly string[]): boolean {
  return declaredNames(from, path).length > 0;
}

/** The option or option group that a module declares at a path, including inside submodules; Nix null if there is none. */
function declaredAt(options: Entry, path: readonly string[], given: SubmoduleArguments): Value {
  let value = forced(options);
  for (const [depth, name] of path.entries()) {
    const each = markOf(value) === "option" ? entryAt(value, "type", "each") : null;
    if (each === null) value = valueAt(groupOf(value, path.slice(0, depth), given), name);
    else value = attributesOf({ _type: text("option"), type: forced(each) });
    if (value.kind !== "attributes") return NULL;
  }
  return value;
}

/** The options directly under a group or a submodule option. */
function groupOf(declared: Value, path: readonly string[], given: SubmoduleArguments): Value {
  return markOf(declared) === null ? declared : valueAt(submoduleOf(declared, path, given), "options");
}

/** What the submodule of an option sets itself. */
export function setBySubmodule(
  option: Value,
  path: readonly string[],
  given: SubmoduleArguments,
): readonly Entry[] {
  const module = submoduleOf(option, path, given);
  if (module.kind === "null") return [];
  const isRead =
    module.kind === "attributes" && entryAt(module, "imports") === null && !isOpenAt(module, ["options", ""]);
  const config = isRead
    ? entryAt(module, "config")
    : entryOf(unknown(`the submodule \`${path.join(".")}\` cannot be evaluated without nix`));
  return config === null ? [] : [config];
}

function submoduleOf(option: Value, path: readonly string[], given: SubmoduleArguments): Value {
  const written = valueAt(option, "type", "module");
  if (written.kind !== "function") return written;
  const name = entryOf(text(path.at(-1) ?? ""));
  const own = Object.entries({ name, lib: given.lib, config: given.configAt(path) });
  return applyValue(written, entryOf(attributes(own, outsideArgument)));
}

/** Whether declarations lead into something unknown before the end of a path. */
export function isOpenAt(declared: Value, [name, ...more]: readonly string[]): boolean {
  if (name === undefined || markOf(declared) !== null) return false;
  if (declared.kind !== "attributes") return declared.kind === "unknown";
  return declared.rest !== null || isOpenAt(valueAt(declared, name), more);
}
