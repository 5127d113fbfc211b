import { startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, Source } from "#model/index.js";
import { isSilent, MODULES_PATH, outsideArgument } from "./foreign-modules.js";
import { markOf } from "./lib-modules.js";
import { say } from "./messages.js";
import { importedFile, type OpenSession } from "./open-session.js";
import { pathOf } from "./text.js";
import { moduleAt, reportImport } from "./unread-modules.js";
import {
  attributes,
  attributesOf,
  boolean,
  describe,
  type Entry,
  entryOf,
  type FunctionValue,
  forced,
  later,
  NO_ATTRIBUTES,
  NOT_PASSED,
  text,
  unknown,
  type Value,
} from "./value.js";

/** One module after its function is called: what it sets, what it declares. */
export interface NixModule {
  readonly config: Entry;
  readonly options: Entry;
}

/** What modules are given: the merged configuration, and the values of `_module.args`. */
interface ModuleArguments {
  readonly config: Entry;
  readonly lib: Entry;
  /** A value of `_module.args`, or null where no module sets it. */
  readonly given: (name: string) => Value | null;
  /** `specialArgs` of a flake or hive. */
  readonly special: ReadonlyMap<string, Entry>;
}

interface Collection {
  readonly open: OpenSession;
  readonly tree: ConfigurationTree;
  readonly given: ModuleArguments;
  readonly seen: Set<string>;
  readonly queue: Entry[];
}

const MOST_MODULES = 5000;
const MOST_CALLS = 3;
const NOT_CONFIG: ReadonlySet<string> = new Set([
  "imports",
  "options",
  "config",
  "disabledModules",
  "_file",
  "_class",
  "key",
  "meta",
  "require",
  "freeformType",
]);

/**
 * Reads a module and all it imports. The order is that of lib/modules.nix: breadth first, then reversed, so that the
 * lists of imported modules come before those of the importing one.
 */
export function collectModules(
  root: Entry,
  context: { readonly open: OpenSession; readonly tree: ConfigurationTree; readonly given: ModuleArguments },
): readonly NixModule[] {
  const collection: Collection = { ...context, seen: new Set(), queue: [root] };
  const modules: NixModule[] = [];
  // Imports are appended to the queue during iteration.
  for (const next of collection.queue) {
    if (modules.length >= MOST_MODULES) break;
    const found = readModule(next, collection);
    if (found !== null) modules.push(found);
  }
  return modules.reverse();
}

function readModule(entry: Entry, collection: Collection): NixModule | null {
  const source = entry.source ?? startOf("");
  const { issues } = collection.open.session;
  const reference = forced(entry);
  const target = pathOf(reference);
  if (isSilent(reference)) return null;
  const value = target === null ? reference : loadModule(target, collection);
  if (value === null) return null;
  const called = callModule(value, collection);
  if (isSilent(called)) return null;
  if (called.kind === "attributes") return splitModule(called, source, collection);
  const unread = moduleAt(called);
  if (unread.kind !== "unknown") issues.push(say.notAModule(source, describe(called)));
  else if (unread.isReported !== true) issues.push(reportImport(source, unread, target));
  return null;
}

function loadModule(path: string, { open, tree, seen }: Collection): Value | null {
  if (/^[/~<]/.test(path)) return unknown("it is not in the config directory");
  const file = importedFile(path, tree);
  if (file === null) return unknown("the file does not exist in the config directory");
  if (seen.has(file)) return null;
  seen.add(file);
  return open.session.load(file);
}

function callModule(value: Value, collection: Collection): Value {
  let result = value;
  for (let calls = 0; result.kind === "function" && calls < MOST_CALLS; calls++) {
    result = result.call(argumentsFor(result, collection));
  }
  return result;
}

function argumentsFor(callee: FunctionValue, { given }: Collection): Entry {
  const { lib } = given;
  const pkgs = packageSet("pkgs", [
    ["lib", lib],
    ["stdenv", STDENV],
  ]);
  const entries = new Map<string, Entry>([
    ["config", given.config],
    ["lib", lib],
    ["pkgs", pkgs],
    ["modulesPath", entryOf(text(MODULES_PATH))],
    ["specialArgs", entryOf(attributes(given.special, outsideArgument))],
  ]);
  for (const [name, entry] of given.special)
    if (!entries.has(name) || (name === "lib" && forced(entry).kind === "attributes"))
      entries.set(name, entry);
  for (const { name, fallback } of callee.parameter?.formals ?? []) {
    if (entries.has(name)) continue;
    entries.set(
      name,
      later(() => given.given(name) ?? (fallback === null ? outsideArgument(name) : NOT_PASSED)),
    );
  }
  return entryOf(attributes(entries, outsideArgument));
}

function packageSet(name: string, entries: Iterable<readonly [string, Entry]>): Entry {
  return entryOf(
    attributes(entries, (part) => unknown(`\`${name}.${part}\` cannot be evaluated without nix`)),
  );
}

/** Modules that are shared with macOS ask which system they are on. */
const LINUX = attributesOf({ isLinux: boolean(true), isDarwin: boolean(false) }).entries;
const STDENV = packageSet("pkgs.stdenv", [
  ...LINUX,
  ["hostPlatform", packageSet("pkgs.stdenv.hostPlatform", LINUX)],
]);

function splitModule(
  value: Extract<Value, { kind: "attributes" }>,
  source: Source,
  collection: Collection,
): NixModule {
  const none = entryOf(NO_ATTRIBUTES, source);
  if (markOf(value) !== null) return { config: entryOf(value, source), options: none };
  queueImports(value.entries.get("imports") ?? value.entries.get("require"), collection);
  reportDisabled(value.entries.get("disabledModules"), collection);
  const options = value.entries.get("options") ?? none;
  const config = value.entries.get("config");
  const rest = [...value.entries].filter(([name]) => !NOT_CONFIG.has(name));
  if (config === undefined && !value.entries.has("options"))
    return { config: entryOf(attributes(rest, value.rest), source), options };
  for (const [name, entry] of rest.slice(0, 1))
    collection.open.session.issues.push(
      say.refused(
        entry.source,
        `\`${name}\` must be inside \`config\`, because the module has a top-level \`config\` or \`options\`.`,
      ),
    );
  return { config: config ?? none, options };
}

function queueImports(imports: Entry | undefined, { open, queue }: Collection): void {
  if (imports === undefined) return;
  const value = forced(imports);
  const source = imports.source ?? startOf("");
  const why = value.kind === "list" ? value.rest : value.kind === "unknown" ? value : null;
  // A list that one input made unknown may hold any other module too.
  if (why !== null) open.session.issues.push(reportImport(source, unknown(why.reason)));
  if (value.kind === "list") queue.push(...value.items);
}

/** A disabled module is still read if it is in the file tree, or is a nixpkgs module that the converters emulate. */
function reportDisabled(disabled: Entry | undefined, { open }: Collection): void {
  const value = disabled === undefined ? NO_ATTRIBUTES : forced(disabled);
  for (const item of value.kind === "list" ? value.items : []) {
    const module = forced(item);
    const isRead = module.kind === "string" ? OF_THE_NETWORK.test(module.text) : module.kind === "path";
    if (isRead && item.source !== null)
      open.session.issues.push(say.missingImport(item.source, "list: `disabledModules` is not supported"));
  }
}

const OF_THE_NETWORK = /network-interfaces|boot\/networkd|networking\/(?:firewall|nat|dhcpcd|nftables)\b/;
