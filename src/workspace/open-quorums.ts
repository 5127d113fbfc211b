import { existsSync } from "node:fs";
import { join } from "node:path";
import { isQuorumFile, listCollected, type QuorumFile, readQuorums } from "#formats/quorum/index.js";
import { homesOf, isSameValue, ownersOf, tryRead } from "#model/index.js";
import { aimQuorum } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangeEnds } from "./change-live.js";
import { readNamedFile } from "./folder-tree.js";
import { listFiles } from "./open-scans.js";
import { pathOnDisk } from "./stored-path.js";

/**
 * A change whose start has its corosync and Ceph clusters; the same one if there are none. What the hosts said counts before the config
 * directory. The files that the change edits give the target.
 */
export function withQuorums(ends: ChangeEnds): ChangeEnds {
  const { before, after } = ends;
  const proxmox = new Set(before.fleet?.hosts.flatMap(({ id, os }) => (os === "proxmox" ? id : [])));
  const [stated, collected] = [readStated(before), readCollected(before)];
  const known = new Set(collected.map(nameOf));
  const files = [...collected, ...stated.filter((file) => !known.has(nameOf(file)))];
  const { found, unread } = readQuorums(files, before.snapshot, proxmox);
  if (found.length + unread.length === 0) return ends;
  const edited = readQuorums(findEdited(stated, readStated(after)), after.snapshot, proxmox);
  // A copy may be stale, so it counts only if the edit changes its links.
  const unedited = readQuorums(stated, after.snapshot, proxmox).found;
  const changed = edited.found.filter(({ links }) => !unedited.some((old) => isSameValue(old.links, links)));
  // A file with none of the hosts' addresses describes another site, or another time.
  const owners = ownersOf(before.snapshot);
  const current = found.filter(({ links }) => links[0]?.ends.some(({ ip }) => ip === null || owners.has(ip)));
  const snapshots = { before: before.snapshot, after: after.snapshot };
  const quorums = {
    found: current.map((quorum) => aimQuorum(quorum, snapshots, changed)),
    unread: [...unread, ...edited.unread],
  };
  return { before: { ...before, quorums }, after };
}

/** An edit of one copy is enough. One of /etc/hosts may change what any of them means. */
function findEdited(before: readonly QuorumFile[], after: readonly QuorumFile[]): readonly QuorumFile[] {
  const old = new Set(before.map(({ text }) => text));
  const edited = after.filter(({ text }) => !old.has(text));
  const names = new Set(edited.map(nameOf));
  const isNeeded = (name: string): boolean => name === "hosts" || (names.has("hosts") && !names.has(name));
  return [...edited, ...after.filter((file) => isNeeded(nameOf(file)))];
}

function nameOf({ path }: QuorumFile): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function readStated({ tree, fleet }: Network): readonly QuorumFile[] {
  const paths = (tree && tryRead(() => listFiles(tree, []).filter(isQuorumFile))) ?? [];
  const homes =
    paths.length === 0
      ? []
      : (fleet?.hosts ?? []).flatMap((host) => homesOf(host).map((home) => ({ ...host, home })));
  return paths.map((path) => ({
    path,
    text: tryRead(() => tree?.read(path)) ?? "",
    host: homes.find(({ home }) => path.startsWith(`${home}/`))?.id ?? null,
  }));
}

function readCollected({ directory, snapshot }: Network): readonly QuorumFile[] {
  if (directory === undefined) return [];
  return listCollected([...snapshot.hosts.keys()], (host, name) => {
    const path = join(directory, pathOnDisk(`hosts/${host}`, directory), name);
    const text = existsSync(path) ? readNamedFile(path, "snapshot directory") : null;
    return text?.ok ? text.value : undefined;
  });
}
