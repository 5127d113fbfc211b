import { readOnce, startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  FORMAT_FACTS,
  type HostConfiguration,
  type Issue,
  isUnreadModule,
  type Source,
} from "#model/index.js";
import { checkOptions } from "./check-options.js";
import { convertConfiguration } from "./convert.js";
import { hasMovedGateway } from "./convert-gateway.js";
import { keyOf, type NixFact, report, rootFact } from "./fact.js";
import type { FirewallOptions } from "./firewall-facts.js";
import { findHostModules } from "./host-modules.js";
import { say } from "./messages.js";
import { type MergedConfiguration, mergeModules } from "./module-system.js";
import { entryFile, type OpenSession, openSession } from "./open-session.js";
import { type AllModules, buildOptionScope, type OptionScope } from "./option-scope.js";
import { reportFacter, reportOtherWays } from "./other-ways.js";
import { namesOf, valueAt } from "./set-parts.js";
import { isDeclaredHarmless, ofItsFile, settleProxmoxGuest, withoutFutileIssues } from "./unread-modules.js";
import { attributesOf, entryOf, list, type Value } from "./value.js";

/** Option sets whose unknown definitions are reported, because the reader inspects them. */
const LOOKED_AT: readonly (readonly string[])[] = [
  [],
  ["boot", "kernel", "sysctl"],
  ["networking"],
  ["networking", "interfaces"],
  ["networking", "vlans"],
  ["networking", "bridges"],
  ["networking", "bonds"],
  ["systemd", "network"],
  ["systemd", "network", "netdevs"],
  ["systemd", "network", "networks"],
  ["services", "k3s"],
];

/** The same for sets of options that make rules. */
const OF_RULES = [
  "networking.firewall",
  "networking.firewall.interfaces",
  "networking.nat",
  "networking.nftables",
  "networking.nftables.tables",
];

/**
 * Reads a NixOS module, or the host's system in a flake or hive, and its imports without `nix`, and returns the boot that it describes.
 * Values that the files do not provide become `unmodelled` issues; everything independent of them is returned. Never throws, always
 * terminates.
 *
 * @param path of the module, flake or hive, or of its directory, in the file tree.
 * @example readNixos(tree, "machines/nl-k8s-01/networking.nix")
 */
export function readNixos(tree: ConfigurationTree, path: string): HostConfiguration {
  return readOnce(evaluateEntry, tree, path);
}

/** The same with the default gateway as it is written, whichever unit sets it. An edit of an address thus leaves its step alone. */
export function readNixosToEdit(tree: ConfigurationTree, path: string): HostConfiguration {
  const read = readNixos(tree, path);
  return hasMovedGateway(read) ? readOnce(evaluateToEdit, tree, path) : read;
}

function evaluateToEdit(tree: ConfigurationTree, path: string): HostConfiguration {
  return evaluateEntry(tree, path, { gatewayUnit: "setup" });
}

function evaluateEntry(
  tree: ConfigurationTree,
  path: string,
  fixed?: Partial<OptionScope>,
): HostConfiguration {
  const file = entryFile(path, tree);
  if (file === null) return { ...emptyConfiguration(), issues: [say.missingFile(path)] };
  const { open, merged } = readModules(tree, file);
  const scope = (): OptionScope => ({ ...open.scope(), ...fixed });
  return convertMerged({ ...open, scope }, merged.root, startOf(file), merged);
}

/** A session with the texts that it has read so far. */
interface ReadSession extends OpenSession {
  readonly texts: ReadonlyMap<string, string>;
  readonly tree: ConfigurationTree;
  /** The options that the host can have, as far as known. This needs all its entries, which are read on demand. */
  readonly scope: () => OptionScope;
}

/** Reads and merges the modules; nothing is evaluated until it is accessed. */
export function readModules(
  tree: ConfigurationTree,
  file: string,
): { readonly open: ReadSession; readonly merged: MergedConfiguration } {
  const texts = new Map<string, string>();
  const opened = openSession(recordingTree(tree, texts));
  const files = filesOf(tree);
  const own = mergeFiles([file], opened, tree);
  let known: OptionScope | null = null;
  const scope = (): OptionScope => {
    known ??= buildOptionScope(files.length < 2 ? own : mergeFiles(files, openSession(tree), tree), tree);
    return known;
  };
  return { open: { ...opened, texts, tree, scope }, merged: own.merged };
}

/** Wraps a file tree so that each text read is recorded in `texts`. */
export function recordingTree(tree: ConfigurationTree, texts: Map<string, string>): ConfigurationTree {
  const read = (path: string): string | null => {
    const text = tree.read(path);
    if (text !== null) texts.set(path, text);
    return text;
  };
  return { ...tree, read };
}

function filesOf(tree: ConfigurationTree): readonly string[] {
  const entries = (tree.host?.entries ?? []).filter(({ dialect }) => dialect === "nixos");
  return entries.flatMap(({ path }) => entryFile(path, tree) ?? []);
}

function mergeFiles(files: readonly string[], open: OpenSession, tree: ConfigurationTree): AllModules {
  const found = files.map((file) => findHostModules(file, open, tree));
  const [only, ...more] = found.map(({ root }) => root);
  const imports = list(found.map(({ root }) => root));
  const root = only !== undefined && more.length === 0 ? only : entryOf(attributesOf({ imports }));
  const merged = mergeModules(root, open, tree, new Map(found.flatMap(({ special }) => [...special])));
  return {
    merged,
    isWhole: !open.session.issues.some(({ code }) => LEFT_OUT.includes(code)),
    nixpkgs: found.flatMap(({ system }) => system?.nixpkgs ?? []),
    isFlakeOrHive: found.some(({ system }) => system !== undefined),
  };
}

const LEFT_OUT: readonly string[] = ["nixos/missing-import", "nixos/syntax", "nixos/duplicate-attribute"];

/** Converts a configuration and reports its unknown parts. */
export function convertMerged(
  open: ReadSession,
  value: Value,
  source: Source,
  merged: MergedConfiguration | null,
): HostConfiguration {
  const issues: Issue[] = open.session.issues;
  const root = rootFact(value, { session: open.session, issues, told: new Set(issues.map(keyOf)) }, source);
  if (merged !== null) reportUnknown(root, merged);
  if (merged !== null) checkOptions(root, merged.declaredAt([]), open.scope);
  if (merged !== null) reportOtherWays(root);
  if (merged !== null) reportFacter(root);
  const { tree } = open;
  const firewall = firewallOf(root, open);
  const whole = wholeOf(root, tree);
  const hasUnread = issues.some((issue) => isUnreadModule(issue) && !isDeclaredHarmless(issue, tree.host));
  // Another entry or an unread module may have the gateway's interface.
  const gatewayUnit = whole === root && !hasUnread ? open.scope().gatewayUnit : "setup";
  const configuration = convertConfiguration(root, { firewall, host: tree.host, whole, gatewayUnit });
  if (open.session.budget.isSpent) issues.push(say.budget(source));
  const left = withoutFutileIssues(issues).filter((issue) => !isDeclaredHarmless(issue, tree.host));
  return { ...configuration, issues: left.flatMap((issue) => settleProxmoxGuest(issue, root)) };
}

/** A host has one firewall, so the last of several modules supplies it for all. A flake or hive, which nix may evaluate, stays apart. */
function firewallOf(root: NixFact, { texts, tree, scope }: ReadSession): FirewallOptions | null {
  const files = filesOf(tree);
  if (files.length < 2) return { root, texts, isSystem: scope().isSystem };
  const all = new Map<string, string>();
  const open = openSession(recordingTree(tree, all));
  const { merged, isFlakeOrHive } = mergeFiles(files, open, tree);
  if (isFlakeOrHive) return { root, texts, isSystem: false };
  if (files.at(-1) !== root.source.file) return null;
  const reader = { session: open.session, issues: [], told: new Set<string>() };
  return { root: rootFact(merged.root, reader, root.source), texts: all, isSystem: scope().isSystem };
}

/**
 * For the host's last entry, which supplies the defaults, returns the options of all its entries. Returns null for other entries, or if
 * another config format configures the links.
 */
function wholeOf(root: NixFact, tree: ConfigurationTree): NixFact | null {
  const entries = (tree.host?.entries ?? []).filter(({ dialect }) => FORMAT_FACTS[dialect].setsInterfaces);
  if (entries.some(({ dialect }) => dialect !== "nixos")) return null;
  if (entries.length < 2) return root;
  const files = filesOf(tree);
  if (files.at(-1) !== root.source.file) return null;
  const open = openSession(tree);
  const { merged } = mergeFiles(files, open, tree);
  return rootFact(merged.root, { session: open.session, issues: [], told: new Set() }, root.source);
}

/** The option sets of each link. One module may define such a set readably, and another not. */
function listLinkSets({ root }: MergedConfiguration): readonly (readonly string[])[] {
  return LOOKED_AT.filter((path) =>
    /^(?:interfaces|vlans|bridges|bonds|netdevs|networks)$/.test(path.at(-1) ?? ""),
  )
    .flatMap((path) => namesOf(valueAt(root, ...path)).map((name) => [...path, name]))
    .flatMap((path) => [
      path,
      ...["ipv4", "matchConfig", "linkConfig", "networkConfig"].map((part) => [...path, part]),
    ])
    .filter((path) => valueAt(root, ...path).kind === "attributes");
}

function reportUnknown(root: NixFact, merged: MergedConfiguration): void {
  for (const path of [...LOOKED_AT, ...listLinkSets(merged)]) {
    for (const { reason, source } of merged.unknownAt(path)) {
      const issue = say.unknown(source ?? root.source, path.join(".") || "config", reason);
      report(root, path.length === 0 ? ofItsFile(issue) : issue);
    }
  }
  for (const path of OF_RULES) {
    for (const { reason, source } of merged.unknownAt(path.split(".")))
      report(root, { ...say.unknown(source ?? root.source, path, reason), concerns: "packet-filter" });
  }
}
