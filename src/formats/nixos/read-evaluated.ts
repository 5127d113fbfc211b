import { startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type Source,
} from "#model/index.js";
import { checkOptions } from "./check-options.js";
import { definitionOf, openDefinition } from "./definitions.js";
import { rootFact } from "./fact.js";
import { findSystem } from "./host-modules.js";
import { fromJson } from "./json.js";
import { say } from "./messages.js";
import { entryFile } from "./open-session.js";
import { reportFacter, reportOtherWays } from "./other-ways.js";
import { convertMerged, readModules, readNixos } from "./read.js";
import { entryAt } from "./set-parts.js";
import { type Entry, forced, type ListValue, type Value } from "./value.js";

/** Issues about the files themselves; issues about values do not apply once `nix` has evaluated them. */
const FILE_ISSUES: ReadonlySet<string> = new Set([
  "nixos/missing-import",
  "nixos/not-a-module",
  "nixos/host-not-found",
  "nixos/no-such-option",
  "nixos/unknown-option",
  "nixos/wrong-type",
  "nixos/refused",
  "nixos/syntax",
  "nixos/duplicate-attribute",
]);

/**
 * Reads the output of `nix-instantiate` for `NIXOS_SHIM` or `systemArguments`. Values come from the JSON and their locations from the
 * static reader, which for the shim also reports missing imports and options that NixOS rejects.
 *
 * @param json the standard output of the process.
 * @param path of the module in the file tree, as for `readNixos`.
 */
export function readNixosEvaluated(json: string, tree: ConfigurationTree, path: string): HostConfiguration {
  const file = entryFile(path, tree);
  if (file === null) return { ...emptyConfiguration(), issues: [say.missingFile(path)] };
  const parsed = parseOutput(json);
  if (parsed === null)
    return { ...emptyConfiguration(), issues: [say.evaluationOutput(file, foundInstead(json))] };
  const { open, merged } = readModules(tree, file);
  const start = startOf(file);
  const value = fromJson(parsed, (below) => findPlace(merged.root, parsed, below) ?? start);
  const { session } = open;
  // A system has passed NixOS' own checks, and nix has read all its imports.
  const isSystem = findSystem(tree, path) !== null;
  const written = rootFact(merged.root, { session, issues: session.issues, told: new Set() }, start);
  if (!isSystem) checkOptions(written, merged.declaredAt([]), open.scope);
  const ofFiles = session.issues.filter((issue) => !isSystem && FILE_ISSUES.has(issue.code));
  session.issues.splice(0, session.issues.length, ...ofFiles);
  reportOtherWays(written);
  if (!isSystem) reportFacter(written);
  // nix is asked only for the options that decide the path of a packet.
  const { dns = [], statedSysctls = [] } = readNixos(tree, path);
  return { ...convertMerged(open, value, start, null), dns, statedSysctls };
}

function parseOutput(json: string): object | null {
  try {
    const parsed: unknown = JSON.parse(json);
    return typeof parsed === "object" && parsed !== null && !Array.isArray(parsed) ? parsed : null;
  } catch {
    return null;
  }
}

function foundInstead(json: string): string {
  const start = json.trim().slice(0, 60);
  return start === "" ? "nothing" : `\`${start}\``;
}

/** Longer lists are not searched: every pair of items would be compared. */
const LONGEST_SEARCH = 500;

/**
 * The location of a value that nix evaluated: that of the deepest part of its path that the static reader also finds.
 *
 * @param evaluated the output of nix, as parsed JSON.
 */
function findPlace(root: Value, evaluated: unknown, path: readonly string[]): Source | null {
  let [value, json] = [root, evaluated];
  let source: Source | null = null;
  for (const name of path) {
    const entry = value.kind === "list" ? findItem(value, json, Number(name)) : entryAt(value, name);
    if (entry === null) break;
    source = entry.source ?? source;
    [value, json] = [unmarked(entry), partOf(json, name)];
  }
  return source;
}

/** Modules that only nix reads may prepend or append to lists: an item is then found by its content. */
function findItem({ items, rest }: ListValue, json: unknown, index: number): Entry | null {
  const wanted = partOf(json, String(index));
  const own = items[index];
  const isAsLong = rest === null && Array.isArray(json) && json.length === items.length;
  if (own !== undefined && isAsLong && compare(unmarked(own), wanted) !== "differs") return own;
  return items.slice(0, LONGEST_SEARCH).find((item) => compare(unmarked(item), wanted) === "agrees") ?? null;
}

/** `open` where the files give nothing to compare. */
function compare(value: Value, json: unknown): "agrees" | "differs" | "open" {
  if (value.kind === "integer") return value.value === json ? "agrees" : "differs";
  if (value.kind === "string" && value.holes.length === 0) return value.text === json ? "agrees" : "differs";
  if (value.kind !== "attributes" || typeof json !== "object") return "open";
  const parts = [...value.entries].map(([name, entry]) => compare(unmarked(entry), partOf(json, name)));
  if (parts.includes("differs")) return "differs";
  return parts.includes("agrees") ? "agrees" : "open";
}

function unmarked(entry: Entry): Value {
  return forced(openDefinition(definitionOf(entry))[0]?.entry ?? entry);
}

function partOf(json: unknown, name: string): unknown {
  return typeof json === "object" && json !== null && Object.hasOwn(json, name)
    ? Reflect.get(json, name)
    : undefined;
}
