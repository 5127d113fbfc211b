import { DISTRIBUTIONS } from "./distribution.js";
import type { ConfigurationFile, FleetHost } from "./fleet.js";
import { FORMAT_FACTS } from "./format-facts.js";

/** A file in a config directory that was read for an entry of a host. */
export interface TreeFile {
  readonly path: string;
  /** Whether the entry names a directory. */
  readonly isFolder: boolean;
  /** From the entry's configuration: the command that loads such a file gives its path. */
  readonly loadedFiles?: ReadonlyMap<string, string> | undefined;
}

/**
 * A file's path on its host, derived from the location of the entry it was read for: `at` in the fleet file, otherwise the platform's
 * default. Null if unknown.
 *
 * @example placeOnHost(host, { dialect: "netplan", path: "n1/netplan", source }, { path: "n1/netplan/50.yaml", isFolder: true }) //
 * "/etc/netplan/50.yaml"
 */
export function placeOnHost(
  { os }: Pick<FleetHost, "os">,
  entry: ConfigurationFile,
  { path, isFolder, loadedFiles }: TreeFile,
): string | null {
  const loadedAt = loadedFiles?.get(path);
  if (loadedAt !== undefined) return loadedAt;
  // On NixOS, files below /etc come from the store and are not written there, except k3s's own file.
  const isOwned = os === "nixos" && entry.dialect !== "k3s";
  const at = entry.at ?? (isOwned ? placeOfModules(entry) : defaultPlace(entry, isFolder));
  const [own, file] = [namesOf(entry.path), namesOf(path)];
  const folder = isFolder ? own : own.slice(0, -1);
  if (folder.some((name, index) => file[index] !== name)) return null;
  if (at === null)
    return entry.dialect === "k3s" ? placeInMixedFolder(entry, file.slice(folder.length)) : null;
  if (file.join("/") === own.join("/")) return at;
  return `/${[...namesOf(isFolder ? at : `${at}/..`), ...file.slice(folder.length)].join("/")}`;
}

/** Modules are on their host only if they lie where `init` puts the copy of its /etc/nixos. */
function placeOfModules({ dialect, path }: ConfigurationFile): string | null {
  const [, at = null] = /^hosts\/[^/]+(\/etc\/nixos(?:\/.*)?)$/.exec(namesOf(path).join("/")) ?? [];
  return dialect === "nixos" ? at : null;
}

/** Each platform's default location for its files; for a directory entry, the directory. */
function defaultPlace(
  { dialect, path, program = "k3s" }: ConfigurationFile,
  isFolder: boolean,
): string | null {
  const name = namesOf(path).at(-1) ?? "";
  const inside = (folder: string): string => (isFolder ? folder : `${folder}/${name}`);
  // The files of these two belong to several programs, and only a file's name shows to which.
  if (dialect === "k3s") return isFolder && name !== "config.yaml.d" ? null : placeOfSettings(name, program);
  if (dialect === "netfilter") {
    if (name === "nftables.conf") return inside("/etc");
    return /^rules\.v[46]$|tables\.rules$/.test(name) ? inside("/etc/iptables") : null;
  }
  const { directory, mainFile } = FORMAT_FACTS[dialect];
  if (!isFolder && mainFile?.endsWith(`/${name}`)) return mainFile;
  return directory === null ? null : inside(directory);
}

/** A directory may hold both a node's settings and its unit, which have different places. */
function placeInMixedFolder(
  { program = "k3s" }: ConfigurationFile,
  [first = "", ...rest]: readonly string[],
): string | null {
  if (!/^config\.yaml(?:\.d)?$|\.service(?:\.d|\.env)?$/.test(first)) return null;
  return [placeOfSettings(first, program), ...rest].join("/");
}

function placeOfSettings(name: string, program: "k3s" | "rke2"): string {
  // Each writes its kubeconfig under its own name.
  if (name === "k3s.yaml" || name === `${program}.yaml`)
    return `${DISTRIBUTIONS[program].configDir}/config.yaml`;
  return /\.ya?ml(?:\.d)?$/.test(name)
    ? `${DISTRIBUTIONS[program].configDir}/${name}`
    : `/etc/systemd/system/${name}`;
}

/** The names of a path one by one, without those that lead nowhere. */
function namesOf(path: string): readonly string[] {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return names;
}
