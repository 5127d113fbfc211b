import { originalTree } from "#formats/secrets/index.js";
import { findUfwPaths } from "#formats/ufw/index.js";
import {
  addTo,
  attempt,
  type ConfigurationTree,
  type FleetHost,
  groupBy,
  type HostId,
  homesOf,
  ok,
  overlayTree,
  placeOnHost,
  type RequestedFile,
} from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { listUnreadPaths } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import { hasTool } from "./choose-activations.js";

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
  { before, after }: NetworkEnds,
  others: "none" | "edited" | "all",
): ReadonlyMap<HostId, readonly RequestedFile[]> {
  const found = new Map<HostId, RequestedFile[]>();
  if (before.tree === null || after.tree === null || after.requested !== undefined) return found;
  const [start, target] = [originalTree(before.tree), originalTree(after.tree)];
  const hosts = after.fleet?.hosts ?? [];
  const [ofEdited, ofNewOrGone] = [
    buildPlacing(hosts, others !== "none"),
    buildPlacing(hosts, others === "all"),
  ];
  const isWanted = (path: string, isInBoth: boolean): boolean =>
    (isInBoth ? ofEdited : ofNewOrGone)(path).length > 0;
  for (const path of listUnreadPaths(before, after, isWanted)) {
    const text = target.read(path);
    // `edit -o` leaves binary files out of its copy.
    if (text === null && !isText(start, path)) continue;
    const old = start.read(path);
    for (const { host, at } of ofEdited(path))
      addTo(found, host, { at, path, text, ...(old !== null && { old }) });
  }
  return found;
}

/** The text files that have a place on a host. A copy of the config directory without them would remove them. */
export function readPlacedFiles({ fleet, tree }: Network): ReadonlyMap<string, string> {
  if (fleet === null || tree === null) return new Map();
  const placesOf = buildPlacing(fleet.hosts, true);
  const paths = fleet.hosts.flatMap(homesOf).flatMap((home) => tree.list(home));
  return new Map(
    paths
      .filter((path) => placesOf(path).length > 0 && isText(originalTree(tree), path))
      .map((path) => [path, tree.readOriginal(path) ?? ""]),
  );
}

function isText(tree: ConfigurationTree, path: string): boolean {
  const text = attempt(() => ok(tree.read(path)));
  return text.ok && text.value !== null && !text.value.includes("\0");
}

function buildPlacing(
  hosts: readonly FleetHost[],
  includesAll: boolean,
): (path: string) => readonly { readonly host: HostId; readonly at: string }[] {
  const owners = groupBy(
    hosts.flatMap((host) => homesOf(host).map((home) => ({ host, home }))),
    ({ home }) => home,
  );
  return (path) =>
    [...(BACKUP.test(path) ? [] : path.matchAll(/\//g))].flatMap(({ index }) =>
      (owners.get(path.slice(0, index)) ?? []).flatMap(({ host }) => {
        const rest = path.slice(index);
        const at = /^\/(?:etc|usr|opt|var)\//.test(rest) ? rest : `/etc${rest}`;
        return (includesAll && at === rest) || hasTool(host, at) ? { host: host.id, at } : [];
      }),
    );
}
