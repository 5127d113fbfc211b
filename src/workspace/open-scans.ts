import { existsSync, readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { scanInTree } from "#edit/pins/index.js";
import { PINS_FILE, parseScan, type Scan, type Scans, type UnreadPlace } from "#formats/pins/index.js";
import { attempt, type ConfigurationTree, cached, type HostId, ok, tryRead } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { isFolderTree, readNamedFile } from "./folder-tree.js";
import { pathOnDisk } from "./stored-path.js";

/** The maximum number of directory entries to list: a fleet's config directory may be a home directory. */
const MAX_ENTRIES = 50_000;

/** Directories that contain no current configuration. */
const PASSED_OVER = /(?:^|\/)(?:\.(?!kube\/)[^/]+|node_modules|snapshots)\//;

/**
 * The findings on the hosts of a network's snapshot or, if they were not scanned, in its config directory. Unreadable places are listed
 * in the result, and do not stop a plan.
 */
export function openScans({ directory, snapshot, tree, fleet }: Network): Scans {
  const hosts = directory === undefined ? new Map() : readScans(directory, [...snapshot.hosts.keys()]);
  if (hosts.size > 0 || tree === null) return { hosts, tree: null };
  const unread: UnreadPlace[] = [];
  // The scan keeps only addresses, interfaces and known keys, and an address may be next to a secret.
  const read = (path: string): string | null => {
    const text = attempt(() => ok(tree.readOriginal(path)));
    if (!text.ok) unread.push({ place: path, why: "failed" });
    return text.ok ? text.value : null;
  };
  const links = new Set([...snapshot.hosts.values()].flatMap((host) => host.links.map(({ name }) => name)));
  const found = scanInTree(fleet, listFiles(tree, unread), read, [...links]);
  return { hosts, tree: { found: [...found], unread } };
}

/** The scans in a snapshot directory, for those hosts that have one. */
export function readScans(directory: string, hosts: readonly HostId[]): ReadonlyMap<HostId, Scan> {
  const damaged: Scan = { found: [], unread: [{ place: PINS_FILE, why: "failed" }] };
  const known = new Map<string, Scan>();
  return new Map(
    hosts.flatMap((host) => {
      const path = pathOnDisk(join(directory, "hosts", host, PINS_FILE));
      if (!existsSync(path)) return [];
      const text = readNamedFile(path, "snapshot directory");
      return [[host, text.ok ? cached(known, text.value, () => parseScan(text.value) ?? damaged) : damaged]];
    }),
  );
}

/** The files to scan. A directory's own `list` would descend into `.git`, follow links, and stop at the first unreadable directory. */
export function listFiles(tree: ConfigurationTree, unread: UnreadPlace[]): readonly string[] {
  if (!isFolderTree(tree)) return tree.list(".").filter((path) => !PASSED_OVER.test(path));
  const [folders, files] = [["."], [] as string[]];
  for (const folder of folders) {
    if (folders.length + files.length > MAX_ENTRIES) {
      unread.push({ place: ".", why: "large" });
      break;
    }
    const entries = tryRead(() => readdirSync(join(tree.root, folder), { withFileTypes: true }));
    if (entries === null) unread.push({ place: folder, why: "failed" });
    for (const entry of entries ?? []) {
      const path = posix.join(folder, entry.name);
      if (!entry.isDirectory()) files.push(path);
      else if (!PASSED_OVER.test(`${path}/`)) folders.push(path);
    }
  }
  return files.sort();
}
