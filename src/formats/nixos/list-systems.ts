import { type ConfigurationTree, hostId } from "#model/index.js";
import { findHostModules, systemsIn } from "./host-modules.js";
import { mergeModules } from "./module-system.js";
import { openSession } from "./open-session.js";
import { recordingTree } from "./read.js";
import { entryAt, namesOf, valueAt } from "./set-parts.js";
import { forced, type Value } from "./value.js";

/** What the modules of one system say about the machine, apart from its network. */
export interface SystemOutline {
  readonly hostName: string | null;
  /** Where colmena or deploy-rs logs in; an empty part is not stated. */
  readonly target: { readonly user: string; readonly host: string; readonly port: string };
  /** An installer, a netboot image or WSL, and so no machine on a network. */
  readonly isImage: boolean;
  /** It has a root file system and a boot loader, which a part of a system rarely has. */
  readonly isBootable: boolean;
  /** The containers that are on one of its bridges or NICs. */
  readonly containers: readonly string[];
  /** The files that it imports, and its own. */
  readonly files: readonly string[];
}

/**
 * The names of the systems in a flake or hive; null for another file. `isOpen`: it may have more, which only nix can list. `hasUnread`: only
 * nix can evaluate one.
 */
export function listSystems(
  tree: ConfigurationTree,
  file: string,
): { readonly names: readonly string[]; readonly isOpen: boolean; readonly hasUnread: boolean } | null {
  const found = systemsIn(file, { open: openSession(tree), tree });
  if (found === null) return null;
  return {
    names: [...new Set(found.sets.flatMap(namesOf))],
    hasUnread: found.sets.some((set) => namesOf(set).some((name) => valueAt(set, name).kind === "unknown")),
    isOpen: found.sets.some((set) => set.kind !== "attributes" || set.rest !== null),
  };
}

/** Outlines the system of this name in a flake or hive, or the one that a module describes. */
export function outlineSystem(files: ConfigurationTree, file: string, name: string): SystemOutline {
  const texts = new Map<string, string>();
  const host = { id: hostId(name), os: "nixos", versions: {}, ports: [] } as const;
  const tree = recordingTree({ ...files, host }, texts);
  const open = openSession(tree);
  const { root, special } = findHostModules(file, open, tree);
  // What was read to find a system, such as every module of flake-parts, may describe other systems.
  const shared = new Set(special.size > 0 || file.endsWith("flake.nix") ? texts.keys() : []);
  const config = mergeModules(root, open, tree, special).root;
  const hostName = textAt(config, "networking", "hostName");
  const imported = [...texts];
  const wsl = valueAt(config, "wsl", "enable");
  const { outputs, sets: [, hive] = [] } = systemsIn(file, { open, tree }) ?? {};
  // A flake may have a host both as a system and as a node, and only the node has `deployment`.
  const deployed =
    hive !== undefined && entryAt(hive, name) !== null ? valueAt(hive, name, "config") : config;
  return {
    hostName: hostName || null,
    target: targetOf(valueAt(deployed, "deployment"), outputs ? valueAt(outputs, "deploy") : null, name),
    isImage:
      (wsl.kind === "boolean" && wsl.value) ||
      (entryAt(config, "fileSystems", "/") === null &&
        [
          ...imported.flatMap(([path, text]) => (shared.has(path) ? [] : text)),
          ...open.session.issues.flatMap(({ unread }) => unread ?? []),
        ].some((text) => INSTALLER.test(text))),
    isBootable: entryAt(config, "fileSystems", "/") !== null && entryAt(config, "boot", "loader") !== null,
    containers: namesOf(valueAt(config, "containers")).filter((one) =>
      ["hostBridge", "macvlans", "interfaces"].some((key) => textAt(config, "containers", one, key) !== ""),
    ),
    files: imported.map(([path]) => path),
  };
}

const INSTALLER = /^[^#\n]*installer\/(?:cd-dvd\/(?:installation|iso-image)|netboot\/)/m;

/** zhaofengli/colmena, src/nix/hive/options.nix; serokell/deploy-rs, README, "Generic options". */
function targetOf(colmena: Value, deploy: Value | null, name: string): SystemOutline["target"] {
  const host = deploy === null ? "" : textAt(deploy, "nodes", name, "hostname");
  if (deploy === null || host === "") {
    const isDeployed = namesOf(colmena).some((key) => key.startsWith("target"));
    return {
      user: entryAt(colmena, "targetUser") === null ? "root" : textAt(colmena, "targetUser"),
      host: isDeployed && entryAt(colmena, "targetHost") === null ? name : textAt(colmena, "targetHost"),
      port: textAt(colmena, "targetPort"),
    };
  }
  const node = valueAt(deploy, "nodes", name);
  const levels = [valueAt(node, "profiles", "system"), node, deploy];
  const options = levels.map((level) => textAt(level, "sshOpts")).join(" ");
  return {
    user: levels.map((level) => textAt(level, "sshUser")).find((user) => user !== "") ?? "",
    host,
    port: /(?:^| )-p ?(\d+)/.exec(options)?.[1] ?? "",
  };
}

/** A string, a number or a list of them as text; empty if it is not known. */
function textAt(set: Value, ...path: readonly string[]): string {
  const value = valueAt(set, ...path);
  return (value.kind === "list" ? value.items.map(forced) : [value])
    .map((one) =>
      one.kind === "string" && one.holes.length === 0 ? one.text : one.kind === "integer" ? one.value : "",
    )
    .join(" ");
}
