import { findFirewalldPath } from "#formats/firewalld/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { findUfwPaths } from "#formats/ufw/index.js";
import {
  addTo,
  attempt,
  type ConfigurationTree,
  cached,
  type Fleet,
  type FleetHost,
  groupBy,
  type HostId,
  homesOf,
  hostId,
  ok,
  overlayTree,
  placeOnHost,
  type RequestedFile,
} from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { listUnreadPaths } from "#plan/review/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { hasTool } from "./choose-activations.js";
import { hasComments, isSameButForComments } from "./comments.js";

/** Where the config directory has a copy of a host's file, or where a reader would find a new one; otherwise null. */
export function findPathInTree(
  host: FleetHost,
  tree: ConfigurationTree,
  { at, text }: Pick<RequestedFile, "at" | "text">,
): string | null {
  const readIn = (files: ConfigurationTree): string | undefined =>
    listHostFiles(host, files).find((file) => file.at === at)?.path;
  const copies = homesOf(host).map((home) => `${home}${at}`);
  const beside = host.configuration.flatMap((entry) => {
    const isFolder = tree.read(entry.path) === null;
    const place = placeOnHost(host, entry, { path: entry.path, isFolder });
    const folderOf = (path: string): string =>
      isFolder ? path.replace(/\/?$/, "/") : path.replace(/[^/]*$/, "");
    if (place === null || !at.startsWith(folderOf(place))) return [];
    return `${folderOf(entry.path)}${at.slice(folderOf(place).length)}`.replace(/^\.\//, "");
  });
  return (
    readIn(tree) ??
    copies.find((path) => tree.read(path) !== null) ??
    findUfwPaths(host, tree).get(at) ??
    findFirewalldPath(host, tree, at) ??
    [...beside, ...copies].find((path) => readIn(overlayTree(tree, new Map([[path, text]]))) !== undefined) ??
    null
  );
}

const BACKUP = /(?:~|\.(?:bak|orig|rej|old|sw[op]|DS_Store|gitkeep|gitignore|md))$/;

/**
 * The changed files that no reader reads, but whose path in a host's directory gives their place on that host. `others` says which
 * count although no known tool activates them. A change file names its files itself.
 */
export function findLooseFiles(
  ends: OpenedChange,
  others: "none" | "edited" | "all",
): ReadonlyMap<HostId, readonly RequestedFile[]> {
  const { before, after } = ends;
  const found = new Map<HostId, RequestedFile[]>();
  if (before.tree === null || after.tree === null) return found;
  for (const [path, places] of placeLooseFiles(ends, others)) {
    const text = after.tree.readOriginal(path);
    const old = before.tree.readOriginal(path);
    for (const { host, at } of places) addTo(found, host, { at, path, text, ...(old !== null && { old }) });
  }
  return found;
}

/** The paths of the same files, with their places on hosts. These files may be too large to read. */
export function placeLooseFiles(
  ends: OpenedChange,
  others: "none" | "edited" | "all",
): ReadonlyMap<string, readonly HostPlace[]> {
  const { before, after } = ends;
  if (before.tree === null || after.tree === null || ends.isWorkRequested) return new Map();
  const start = originalTree(before.tree);
  const hosts = after.fleet?.hosts ?? [];
  const ofEdited = buildPlacing(hosts, others !== "none");
  const ofNewOrGone = buildPlacing(hosts, others === "all");
  const isWanted = (path: string, isInBoth: boolean): boolean =>
    (isInBoth ? ofEdited : ofNewOrGone)(path).length > 0;
  const paths = listUnreadPaths(ends, isWanted);
  const { readOriginal } = after.tree;
  const isGone = (path: string): boolean => {
    const read = attempt(() => ok(readOriginal(path)));
    return read.ok && read.value === null;
  };
  const isReworded = (path: string): boolean => {
    if (!ofEdited(path).every(({ at }) => hasComments(at))) return false;
    const read = attempt(() => ok([start.read(path), readOriginal(path)] as const));
    const [old, text] = read.ok ? read.value : [null, null];
    return old !== null && text !== null && isSameButForComments(old, text);
  };
  // `edit -o` leaves binary files out of its copy.
  const changed = paths.filter((path) => (!isGone(path) || isText(start, path)) && !isReworded(path));
  return new Map(changed.map((path) => [path, ofEdited(path)]));
}

/** The text files that have a place on a host. A copy of the config directory without them would remove them. */
export function readPlacedFiles({ fleet, tree }: Network): ReadonlyMap<string, string> {
  if (fleet === null || tree === null) return new Map();
  const files = listByPath(fleet, originalTree(tree));
  return new Map(files.map(({ path }) => [path, tree.readOriginal(path) ?? ""]));
}

/** A file of a config directory, and where one host has it. */
export interface PlacedFile extends HostPlace {
  readonly path: string;
}

/** Every text file of a config directory whose place on a host is known, from the fleet file or from its path. */
export function listPlacedFiles(fleet: Fleet, tree: ConfigurationTree): readonly PlacedFile[] {
  const read = fleet.hosts.flatMap((host) => listHostFiles(host, tree));
  const paths = new Set(read.map(({ path }) => path));
  return [
    ...read.flatMap(({ host, path, at }) => (at === null ? [] : { host: hostId(host), path, at })),
    ...listByPath(fleet, tree).filter(({ path }) => !paths.has(path)),
  ];
}

function listByPath({ hosts }: Fleet, tree: ConfigurationTree): readonly PlacedFile[] {
  const placesOf = buildPlacing(hosts, true);
  const copies = [...findCopiesOfEtc(hosts).keys()].map((folder) => folder.slice(0, -1) || ".");
  const atTop = copies.includes("etc") ? ["usr", "opt", "var"] : [];
  const paths = [...hosts.flatMap(homesOf), ...copies, ...atTop].flatMap((home) => tree.list(home));
  return [...new Set(paths)]
    .flatMap((path) => placesOf(path).map((place) => ({ ...place, path })))
    .filter(({ path }) => isText(tree, path));
}

function isText(tree: ConfigurationTree, path: string): boolean {
  const text = attempt(() => ok(tree.read(path)));
  return text.ok && text.value !== null && !text.value.includes("\0");
}

interface HostPlace {
  readonly host: HostId;
  readonly at: string;
}

/** What a host runs by itself. In a directory that is not called `etc`, other files may be the repository's own. */
const IS_RUN =
  /^\/etc\/(?:rc\.local$|crontab$|(?:rc\.d|init\.d|cron\.\w+|systemd\/system|udev\/rules\.d|modprobe\.d|network\/if-[\w-]+\.d|networkd-dispatcher|NetworkManager\/dispatcher\.d)\/)/;

function buildPlacing(
  hosts: readonly FleetHost[],
  includesAll: boolean,
): (path: string) => readonly HostPlace[] {
  const owners = groupBy(
    hosts.flatMap((host) => homesOf(host).map((home) => ({ host, home }))),
    ({ home }) => home,
  );
  const copies = findCopiesOfEtc(hosts);
  const inHomes = (path: string): readonly HostPlace[] =>
    [...path.matchAll(/\//g)].flatMap(({ index }) =>
      (owners.get(path.slice(0, index)) ?? []).flatMap(({ host }) => {
        const rest = path.slice(index);
        const at = /^\/(?:etc|usr|opt|var)\//.test(rest) ? rest : `/etc${rest}`;
        return (includesAll && (at === rest || IS_RUN.test(at))) || hasTool(host, at)
          ? { host: host.id, at: placeInFlake(host, path, at) }
          : [];
      }),
    );
  const inCopies = (path: string): readonly HostPlace[] =>
    foldersOf(path).flatMap((folder) => {
      const host = copies.get(folder);
      const at = `/etc/${path.slice(folder.length)}`;
      const mayBeInventory = at === "/etc/hosts" && !`/${path}`.endsWith(at);
      if (host === undefined || mayBeInventory) return [];
      return (includesAll && IS_RUN.test(at)) || hasTool(host, at) ? { host: host.id, at } : [];
    });
  // The config directory may itself be the root of a single host.
  const atTop = (path: string): readonly HostPlace[] => {
    const host = copies.get("etc/");
    return host && includesAll && /^(?:etc|usr|opt|var)\//.test(path)
      ? [{ host: host.id, at: `/${path}` }]
      : [];
  };
  return (path) => {
    if (BACKUP.test(path)) return [];
    return [inHomes, inCopies, atTop].map((find) => find(path)).find(({ length }) => length > 0) ?? [];
  };
}

/** `init` copies a flake to `etc/nixos` also if the host has only a link there. The entry's `at` says where the flake is. */
function placeInFlake(host: FleetHost, path: string, at: string): string {
  const flake = host.configuration.find((entry) => entry.path.endsWith("/etc/nixos/flake.nix"));
  return (flake && placeOnHost(host, flake, { path, isFolder: false })) ?? at;
}

/**
 * The directories that are laid out like the /etc of one host, whatever their names. etckeeper has /etc at the top of its repository.
 * A directory with the files of several hosts belongs to none.
 */
function findCopiesOfEtc(hosts: readonly FleetHost[]): ReadonlyMap<string, FleetHost> {
  const entries = hosts.flatMap((host) =>
    host.configuration.map((entry) => ({ host, entry, path: entry.path.replace(/^\.\/|\/$/g, "") })),
  );
  const users = new Map<string, Set<HostId>>();
  for (const { host, path } of entries)
    for (const folder of foldersOf(path)) cached(users, folder, () => new Set()).add(host.id);
  const copies = new Map<string, FleetHost>();
  for (const { host, entry, path } of entries) {
    const places = [true, false].map((isFolder) => placeOnHost(host, entry, { path, isFolder }));
    const folder = foldersOf(path).find((each) => places.includes(`/etc/${path.slice(each.length)}`));
    // Next to `netplan/n1.yaml` are the files of other machines.
    const isNamed = path.slice(folder?.length).split(/[/.]/).includes(host.id);
    if (folder !== undefined && !isNamed && users.get(folder)?.size === 1) copies.set(folder, host);
  }
  return copies;
}

/** "", "a/" and "a/b/" for "a/b/c". */
function foldersOf(path: string): readonly string[] {
  return ["", ...[...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1))];
}
