import { builtin, type FunctionTable } from "./functions.js";
import { ROOT_OPTIONS } from "./option-types.js";
import {
  attributes,
  boolean,
  type Entry,
  entryOf,
  forced,
  integer,
  lazy,
  NO_ATTRIBUTES,
  text,
  unknown,
  type Value,
} from "./value.js";

/** Priorities of lib/modules.nix; the smaller one wins. */
export const DEFAULT_PRIORITY = 100;
export const OPTION_DEFAULT_PRIORITY = 1500;

/** The sort position of a list definition without `mkOrder`. */
export const ORDER_OF_UNORDERED = 1000;

/** The functions of `lib.modules` and `lib.options`; they only mark values, as in nixpkgs, with `_type`. */
export function moduleFunctions(): FunctionTable {
  const ranked = (type: string, priority: Entry): Value =>
    lazy((content) => marked(type, { priority, content }));
  const override = (priority: number): Value => ranked("override", entryOf(integer(priority)));
  const order = (position: number): Value => ranked("order", entryOf(integer(position)));
  return {
    mkIf: builtin(["lazy", "lazy"], (condition, content) => marked("if", { condition, content })),
    mkMerge: lazy((contents) => marked("merge", { contents })),
    mkAssert: builtin(["lazy", "lazy"], () => lazy(forced)),
    mkOverride: lazy((priority) => ranked("override", priority)),
    mkOptionDefault: override(OPTION_DEFAULT_PRIORITY),
    mkDefault: override(1000),
    mkImageMediaOverride: override(60),
    mkForce: override(50),
    mkVMOverride: override(10),
    mkOrder: lazy((priority) => ranked("order", priority)),
    mkBefore: order(500),
    mkAfter: order(1500),
    ...optionFunctions(),
  };
}

function optionFunctions(): FunctionTable {
  return {
    mkOption: lazy((given) => markedOption(given)),
    mkEnableOption: lazy(() => marked("option", { default: entryOf(boolean(false)) })),
    mkPackageOption: builtin(["lazy", "lazy", "lazy"], () => marked("option", {})),
    mkRemovedOptionModule: builtin(["lazy", "lazy"], () => NO_ATTRIBUTES),
    mkRenamedOptionModule: builtin(["value", "value"], aliasOf),
    mkAliasOptionModule: builtin(["value", "value"], aliasOf),
    literalExpression: lazy(forced),
    literalMD: lazy(forced),
    mdDoc: lazy(forced),
  };
}

/** Values set under the alias are not carried over, so a module that aliases network options or the repository's own is unknown. */
function aliasOf(from: Value, to: Value): Value {
  const paths = [from, to].map((path) =>
    (path.kind === "list" ? path.items.map(forced) : []).map((name) =>
      name.kind === "string" ? name.text : "",
    ),
  );
  const [, [root = ""] = []] = paths;
  const isOwn = !ROOT_OPTIONS.has(root) && !["home-manager", "age", "sops"].includes(root);
  const found = paths.map((names) => names.join(".")).find((path) => isOwn || OF_THE_NETWORK.test(path));
  return found === undefined ? NO_ATTRIBUTES : unknown(`it and \`${found}\` are aliases`);
}

const OF_THE_NETWORK =
  /^(?:networking|systemd\.network|services\.k3s|boot\.kernel)(?:\.|$)|^(?:systemd|services|boot)$/;

function marked(type: string, entries: Readonly<Record<string, Entry>>): Value {
  return attributes([["_type", entryOf(text(type))], ...Object.entries(entries)]);
}

function markedOption(given: Entry): Value {
  const value = forced(given);
  if (value.kind !== "attributes") return value;
  return attributes([["_type", entryOf(text("option"))], ...value.entries], value.rest);
}

/** The `_type` mark of a value, or null. */
export function markOf(value: Value): string | null {
  if (value.kind !== "attributes") return null;
  const mark = value.entries.get("_type");
  const type = mark === undefined ? null : forced(mark);
  return type?.kind === "string" ? type.text : null;
}
