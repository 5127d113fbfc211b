import { maskSecrets, originalTree } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  type FleetHost,
  type HostConfiguration,
  type HostId,
  hostEntries,
  hostId,
  isWrittenFormat,
  placeOnHost,
  sha256Of,
  slowDigestOf,
} from "#model/index.js";
import { findOpenedFiles, type Network, type OpenedChange, readFormat } from "#simulate/boot/index.js";
import type { ChangedFile, PlanFile } from "./schema.js";

/** A changed file of a plan, with its masked contents from a checkout: empty if there is no file, null if no text matches the digest. */
export interface PlannedText {
  readonly file: ChangedFile;
  readonly before: string | null;
  readonly after: string | null;
  /** The new text contains a secret that the old one lacks, so the masked text is not enough to write it. */
  readonly hasNewSecret?: boolean;
  /** The checkout's text differs from the one the plan was made from, or produces a different result. */
  readonly isStale: boolean;
}

/**
 * The configuration files that differ between two networks, by host: those that the fleet names and those read with them. Empty if
 * either network is a snapshot, because its files are unknown.
 */
export function findChangedFiles({
  before,
  after,
  loaded,
}: Pick<OpenedChange, "before" | "after" | "loaded">): readonly ChangedFile[] {
  if (before.tree === null || after.tree === null) return [];
  const trees = [originalTree(before.tree), originalTree(after.tree)] as const;
  const old = new Map([...listFiles(before, after), ...listLoadedFiles(after, loaded)]);
  const young = new Map([...listFiles(after, before), ...listLoadedFiles(after, loaded)]);
  const names = [...new Set([...old.keys(), ...young.keys()])].sort();
  const read = names.flatMap((name) => {
    const [was, is] = [old.get(name), young.get(name)];
    const file = is ?? was;
    if (file === undefined) return [];
    const { host, dialect, path, at } = file;
    return [
      {
        host,
        dialect,
        path,
        at,
        before: storedDigest(path, was?.text ?? null),
        after: storedDigest(path, is?.text ?? null),
      },
    ];
  });
  const ofNix = (after.fleet?.hosts ?? [])
    .filter(({ configuration }) => configuration.some(({ dialect }) => dialect === "nixos"))
    .filter(({ id }) => areDifferent(before.configurations.get(id), after.configurations.get(id)))
    .flatMap((host) => findInputsOfNix(host, trees, read));
  return [...read, ...ofNix];
}

function areDifferent(one?: HostConfiguration, other?: HostConfiguration): boolean {
  return one?.steps.length !== other?.steps.length || JSON.stringify(one) !== JSON.stringify(other);
}

/** The files that nix reads values from. */
const OF_NIX = /\.(?:nix|json|toml)$|(?:^|\/)flake\.lock$/;

/**
 * Nix does not report which files it read. If the reader's own files do not explain a host's change, every changed file that nix can
 * read counts. A changed lock file always counts.
 */
function findInputsOfNix(
  host: FleetHost,
  trees: readonly [ConfigurationTree, ConfigurationTree],
  read: readonly ChangedFile[],
): readonly ChangedFile[] {
  const own = read.filter((file) => file.host === host.id);
  const entries = host.configuration.filter(({ dialect }) => dialect === "nixos");
  const issues = trees.flatMap((tree) => entries.flatMap((entry) => readFormat(tree, entry).issues));
  const isOpen = own.length === 0 || issues.some(({ code }) => NOT_READ.includes(code));
  const paths = isOpen
    ? trees.flatMap((tree) => tree.list(".")).filter((path) => OF_NIX.test(path))
    : entries.map(({ path }) => lockAbove(trees[1], path));
  return [...new Set(paths)].sort().flatMap((path) => {
    const [old, young] = [trees[0].read(path), trees[1].read(path)];
    if (old === young || own.some((file) => file.path === path)) return [];
    const [before, after] = [storedDigest(path, old), storedDigest(path, young)];
    const [at = null] = entries.flatMap(
      (entry) => placeOnHost(host, entry, { path, isFolder: trees[1].read(entry.path) === null }) ?? [],
    );
    return [{ host: host.id, dialect: "nixos", path, at, before, after }];
  });
}

const NOT_READ: readonly string[] = ["nixos/host-not-found", "nixos/missing-import", "nixos/unknown-value"];

/** The nearest lock file at or above an entry. */
function lockAbove(tree: ConfigurationTree, entry: string): string {
  const folder = entry.split("/").filter((name) => name !== "" && name !== "." && !name.endsWith(".nix"));
  const paths = folder.map((_, index) => [...folder.slice(0, index + 1), "flake.lock"].join("/"));
  return paths.findLast((path) => tree.read(path) !== null) ?? "flake.lock";
}

/** The digest of a file as a plan stores it; null if the file is missing. */
function storedDigest(path: string, text: string | null): string | null {
  if (text === null) return null;
  return maskSecrets(path, text) === text ? sha256Of(text) : slowDigestOf(text);
}

interface ReadFile extends Pick<ChangedFile, "host" | "dialect" | "path" | "at"> {
  /** With its secrets. */
  readonly text: string;
}

/** The files of each host, without those that it also reads on the other side, with the same text. */
function listFiles(
  { fleet, tree }: Network,
  { fleet: other, tree: otherTree }: Network,
): ReadonlyMap<string, ReadFile> {
  if (fleet === null || tree === null || otherTree === null) return new Map();
  const entriesOf = new Map(other?.hosts.map((host) => [host.id, hostEntries(host)]));
  const files = fleet.hosts.flatMap((host) => {
    const entries = entriesOf.get(host.id)?.filter(({ dialect }) => isWrittenFormat(dialect)) ?? [];
    const opened = entries.map((entry) => findOpenedFiles(otherTree, entry).paths);
    const differs = (path: string): boolean =>
      !opened.some((paths) => paths.has(path)) || tree.readOriginal(path) !== otherTree.readOriginal(path);
    return listHostFiles(host, tree, differs);
  });
  return new Map(files.map((file) => [`${file.host}\0${file.path}`, file]));
}

/** The hosts that `plan --load` has named: only such a plan writes a file as it is. */
export function listLoadingHosts({ files }: Pick<PlanFile, "files">): readonly HostId[] {
  return [...new Set(files.flatMap(({ host, before, after }) => (before === after ? hostId(host) : [])))];
}

/** The files with the settings that `plan --load` loads. They are written as they are, so that their daemon reads them. */
function listLoadedFiles(
  { fleet, tree }: Network,
  loaded: OpenedChange["loaded"],
): ReadonlyMap<string, ReadFile> {
  if (fleet === null || tree === null || loaded.length === 0) return new Map();
  const files = fleet.hosts.flatMap((host) => {
    const sources = loaded.flatMap((setting) => (setting.host === host.id ? [setting.source] : []));
    const isNamed = ({ path, at }: ReadFile): boolean =>
      sources.some((source) => (source === null ? at === "/etc/config/network" : source.file === path));
    return sources.length === 0 ? [] : listHostFiles(host, tree).filter(isNamed);
  });
  return new Map(files.map((file) => [`${file.host}\0${file.path}`, file]));
}

/**
 * Every file that describes a host and that `apply` can write. If two entries read a file, its location comes from the line that names
 * it, or else from the first entry.
 */
export function listHostFiles(
  host: FleetHost,
  tree: ConfigurationTree,
  isWanted = (_path: string): boolean => true,
): readonly ReadFile[] {
  const { read } = originalTree(tree);
  const files = new Map<string, ReadFile>();
  for (const entry of hostEntries(host)) {
    if (!isWrittenFormat(entry.dialect)) continue;
    const { paths, loadedFiles } = findOpenedFiles(tree, entry);
    for (const path of [...paths].filter(isWanted)) {
      const text = read(path) ?? "";
      const at = placeOnHost(host, entry, { path, isFolder: read(entry.path) === null, loadedFiles });
      if (!files.has(path) || loadedFiles?.has(path))
        files.set(path, { host: host.id, dialect: entry.dialect, path, at, text });
    }
  }
  return [...files.values()];
}
