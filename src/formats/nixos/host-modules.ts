import { baseName, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree } from "#model/index.js";
import { applyValue } from "./evaluate.js";
import {
  type FlakeReading,
  flakeOutputs,
  looseInputs,
  partsOutputs,
  SYSTEM,
  systemOf,
} from "./flake-inputs.js";
import { outsideArgument } from "./foreign-modules.js";
import { findHostFolders, GENERIC_SYSTEMS } from "./host-folders.js";
import { markOf } from "./lib-modules.js";
import { say } from "./messages.js";
import { entryFile, type OpenSession, openSession } from "./open-session.js";
import { ROOT_OPTIONS } from "./option-types.js";
import { folderOf } from "./paths.js";
import { attributeOf, entriesOf, entryAt, namesOf, valueAt } from "./set-parts.js";
import {
  attributes,
  attributesOf,
  type Entry,
  entryOf,
  forced,
  later,
  list,
  NO_ATTRIBUTES,
  text,
  type Value,
} from "./value.js";

/** The modules of one host: `root` imports them all, and `special` contains their extra arguments. */
export interface HostModules {
  readonly root: Entry;
  readonly special: ReadonlyMap<string, Entry>;
  /** Set if the modules form a complete system; `nixpkgs` has the URL of that flake input, then those of its other branches. */
  readonly system?: { readonly nixpkgs: readonly string[] };
}

/** A file that describes whole systems, and the name of the one that is meant. */
export interface SystemFile {
  readonly kind: "flake" | "hive";
  readonly file: string;
  readonly host: string;
}

type Kind = SystemFile["kind"] | "flake-parts module" | "module";

/** Names in a hive that are not nodes; zhaofengli/colmena, src/nix/hive/eval.nix. */
const NOT_NODES = ["meta", "defaults", "network"];
const MOST_NAMES = 8;

/** Finds the host's modules in a module, flake, hive or flake-parts module. Reports an issue if they are not found. */
export function findHostModules(file: string, open: OpenSession, tree: ConfigurationTree): HostModules {
  const reading = { open, tree };
  const whole = entryOf({ kind: "path", text: file }, startOf(file));
  const { kind, value } = identify(file, reading);
  if (kind === "module") return { root: whole, special: new Map() };
  const host = tree.host?.id ?? null;
  const systems =
    kind === "hive"
      ? nodesOf(value, reading)
      : systemsOf(
          kind === "flake"
            ? flakeOutputs(value, file, reading)
            : partsOutputs(whole, looseInputs(reading), reading),
          { host, isFlake: kind === "flake" },
          reading,
        );
  const system = choose(systems, host);
  const root = system !== null && markOf(system) === SYSTEM ? entryAt(system, "module") : null;
  if (system !== null && root !== null)
    return {
      root: { ...root, source: root.source ?? whole.source },
      special: entriesOf(valueAt(system, "specialArgs")),
      system: { nixpkgs: kind === "flake" ? nixpkgsOf(value) : [] },
    };
  if (system?.kind === "unknown") {
    open.session.issues.push(say.needsNix(startOf(file), kind, system.reason));
    return { root: ownModule(file, tree), special: new Map() };
  }
  open.session.issues.push(say.noHost(startOf(file), kind, host, foundInstead(system, systems)));
  return { root: entryOf(NO_ATTRIBUTES), special: new Map() };
}

/** A framework may add any module, but the host's own still shows its addresses. */
function ownModule(file: string, tree: ConfigurationTree): Entry {
  const own = findHostFolders(tree.list(folderOf(file))).get(tree.host?.id ?? "");
  return own === undefined ? entryOf(NO_ATTRIBUTES) : entryOf({ kind: "path", text: own }, startOf(own));
}

/** The sets of systems in a flake or hive, and a flake's outputs; null for any other file. */
export function systemsIn(
  file: string,
  reading: FlakeReading,
): { readonly sets: readonly Value[]; readonly outputs?: Value } | null {
  const { kind, value } = identify(file, reading);
  if (kind !== "flake") return kind === "hive" ? { sets: [nodesOf(value, reading)] } : null;
  const outputs = flakeOutputs(value, file, reading);
  const hive = entryAt(outputs, "colmena") ?? entryAt(outputs, "colmenaHive");
  const nodes = hive === null ? [] : [nodesOf(forced(hive), reading)];
  return { sets: [attributeOf(outputs, "nixosConfigurations") ?? NO_ATTRIBUTES, ...nodes], outputs };
}

/** Without a URL the input is the registry's, which follows the unstable channel. */
function nixpkgsOf(flake: Value): readonly string[] {
  const urlOf = (name: string): string => {
    const url = valueAt(flake, "inputs", name, "url");
    return url.kind === "string" ? url.text : name;
  };
  const all = namesOf(valueAt(flake, "inputs")).map(urlOf);
  return [urlOf("nixpkgs"), ...all.filter((url) => /(?:^|[/:])(?:nixpkgs(?:$|[/?])|nixexprs\.)/i.test(url))];
}

/** The flake or hive that an entry of a host names; null for a module, and where no host is given. */
export function findSystem(tree: ConfigurationTree, path: string): SystemFile | null {
  const file = entryFile(path, tree);
  if (file === null || tree.host === undefined) return null;
  const { kind } = identify(file, { open: openSession(tree), tree });
  return kind === "flake" || kind === "hive" ? { kind, file, host: tree.host.id } : null;
}

/** Identifies a file by the attribute names of the set that it returns. */
function identify(file: string, reading: FlakeReading): { readonly kind: Kind; readonly value: Value } {
  const loaded = reading.open.session.load(file);
  const value =
    loaded.kind === "function"
      ? applyValue(loaded, entryOf(attributes(looseInputs(reading), outsideArgument)))
      : loaded;
  const has = (...path: readonly string[]): boolean => entryAt(value, ...path) !== null;
  if (has("outputs") && loaded.kind !== "function") return { kind: "flake", value };
  if (has("flake") || has("perSystem")) return { kind: "flake-parts module", value };
  const host = reading.tree.host?.id ?? "";
  const isModule = namesOf(value).some(
    (name) => name !== "meta" && (ROOT_OPTIONS.has(name) || ["imports", "config", "options"].includes(name)),
  );
  const isHive =
    has("defaults") || has("meta", "nixpkgs") || ((has(host) || baseName(file) === "hive.nix") && !isModule);
  return { kind: isHive ? "hive" : "module", value };
}

/** The systems of a flake by name: those of NixOS, else the nodes of its hive, else its modules. The only module of a whole flake is a library. */
function systemsOf(
  outputs: Value,
  { host, isFlake }: { readonly host: string | null; readonly isFlake: boolean },
  reading: FlakeReading,
): Value {
  const configurations = attributeOf(outputs, "nixosConfigurations") ?? NO_ATTRIBUTES;
  const hive = entryAt(outputs, "colmena") ?? entryAt(outputs, "colmenaHive");
  if (hive !== null && entryAt(configurations, host ?? "") === null) return nodesOf(forced(hive), reading);
  if (entryAt(outputs, "nixosConfigurations") !== null) return configurations;
  const modules = [
    ...entriesOf(valueAt(outputs, "nixosModules")),
    ...entriesOf(valueAt(outputs, "modules", "nixos")),
  ];
  if (modules.length === 0) return configurations;
  const named = modules.map(([name, module]) => {
    const system = later(() => systemOf(module, entryOf(NO_ATTRIBUTES), reading));
    return [modules.length === 1 && !isFlake ? "default" : name.replace(/^hosts?[/-]/, ""), system] as const;
  });
  const own = named.filter(([name]) => !isFlake || name !== "default");
  // A flake's other modules are no systems to choose from.
  const isOfHost = own.some(
    ([name]) => name === host || (own.length === 1 && (host === null || name === "nixos")),
  );
  return isFlake && !isOfHost ? configurations : attributes(own);
}

/** Each node has `defaults` before its own modules, and the arguments `name` and `nodes`. */
function nodesOf(hive: Value, reading: FlakeReading): Value {
  if (hive.kind !== "attributes") return hive;
  const nodes = new Map<string, Entry>();
  const defaults = entryAt(hive, "defaults");
  for (const [name, node] of hive.entries) {
    if (NOT_NODES.includes(name)) continue;
    const module = later(() => {
      const own = forced(node);
      const modules = own.kind === "list" ? entryOf(attributes([["imports", node]]), node.source) : node;
      return attributesOf({ imports: list(defaults === null ? [modules] : [defaults, modules]) });
    }, node.source);
    const special = later(() =>
      attributes([
        ...entriesOf(valueAt(hive, "meta", "specialArgs")),
        ...entriesOf(valueAt(hive, "meta", "nodeSpecialArgs", name)),
        ...attributesOf({ name: text(name), nodes: attributes(nodes) }).entries,
      ]),
    );
    nodes.set(
      name,
      later(() => systemOf(module, special, reading)),
    );
  }
  return attributes(nodes, hive.rest);
}

/** The system named after the host. A sole system is used if its name is generic, if it has that host name, or if no host is given. */
function choose(systems: Value, host: string | null): Value | null {
  const names = namesOf(systems);
  const [only = ""] = names;
  const isOnly =
    names.length === 1 &&
    (host === null ||
      GENERIC_SYSTEMS.includes(only) ||
      (only !== host && hasHostName(valueAt(systems, only), host)));
  return attributeOf(systems, isOnly ? only : (host ?? ""));
}

function hasHostName(system: Value, host: string): boolean {
  const name = valueAt(system, "config", "networking", "hostName");
  return name.kind === "string" && name.holes.length === 0 && name.text === host;
}

function foundInstead(system: Value | null, systems: Value): string {
  if (system !== null) return "a value that does not come from `nixosSystem`";
  const names = namesOf(systems)
    .toSorted()
    .map((name) => `\`${name}\``);
  if (names.length === 0) return "none";
  return names.slice(0, MOST_NAMES).join(", ") + (names.length > MOST_NAMES ? " and more" : "");
}
