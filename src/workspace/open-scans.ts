import { readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { scanInTree } from "#edit/pins/index.js";
import {
  mayHold,
  PINS_FILE,
  type PinKind,
  parseScan,
  type Scan,
  type Scans,
  type UnreadPlace,
} from "#formats/pins/index.js";
import { startOf } from "#formats/reading/index.js";
import {
  attempt,
  type ConfigurationTree,
  cached,
  type HostId,
  type Issue,
  notRead,
  ok,
  tryRead,
} from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readCollectedInputs } from "./collected-inputs.js";
import { isFolderTree } from "./folder-tree.js";

/** The maximum number of directory entries to list: a fleet's config directory may be a home directory. */
const MAX_ENTRIES = 50_000;

/** Directories that contain no current configuration. */
const PASSED_OVER = /(?:^|\/)(?:\.(?!kube\/)[^/]+|node_modules|snapshots)\//;

/**
 * The findings on the hosts of a network's snapshot or, if they were not scanned, in its config directory. Unreadable places are listed
 * in the result, and do not stop a plan. With `kinds`, files that can have none of these are not scanned.
 */
export function openScans({ directory, snapshot, tree, fleet }: Network, kinds?: readonly PinKind[]): Scans {
  const hosts = directory === undefined ? new Map() : readScans(directory, [...snapshot.hosts.keys()]).scans;
  if (hosts.size > 0 || tree === null) return { hosts, tree: null };
  const unread: UnreadPlace[] = [];
  // The scan keeps only addresses, interfaces and known keys, and an address may be next to a secret.
  const read = (path: string): string | null => {
    const text = attempt(() => ok(tree.readOriginal(path)));
    if (!text.ok) unread.push({ place: path, why: "failed" });
    return text.ok ? text.value : null;
  };
  const links = new Set([...snapshot.hosts.values()].flatMap((host) => host.links.map(({ name }) => name)));
  const paths = listFiles(tree, unread).filter((path) => kinds === undefined || mayHold(path, kinds));
  const found = scanInTree(fleet, paths, read, [...links]);
  return { hosts, tree: { found: [...found], unread } };
}

/** The scans in a snapshot directory, for those hosts that have one, and an issue for each that is damaged. */
export function readScans(
  directory: string,
  hosts: readonly HostId[],
): { readonly scans: ReadonlyMap<HostId, Scan>; readonly issues: readonly Issue[] } {
  const [scans, issues] = [new Map<HostId, Scan>(), [] as Issue[]];
  const known = new Map<string, Scan | null>();
  for (const { host, file, text } of readCollectedInputs(directory, hosts, PINS_FILE, "scan")) {
    const scan = text.ok ? cached(known, text.value, parseScan) : null;
    scans.set(host, scan ?? { found: [], unread: [] });
    if (scan !== null) continue;
    const what = { input: "scan", hosts: [host] } as const;
    issues.push(
      text.ok
        ? notRead(what, startOf(file), "the file is damaged", "Run `pointsman collect` again.")
        : text.error,
    );
  }
  return { scans, issues };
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
