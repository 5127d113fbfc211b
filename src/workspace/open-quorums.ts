import { existsSync } from "node:fs";
import { join } from "node:path";
import { isQuorumFile, listCollected, type QuorumFile, readQuorums } from "#formats/quorum/index.js";
import { findSavedError, openInput } from "#formats/reading/index.js";
import type { MaskedTree } from "#formats/secrets/index.js";
import {
  homesOf,
  type Issue,
  isSameValue,
  memoized,
  need,
  ok,
  ownersOf,
  tryRead,
  withOwnMark,
} from "#model/index.js";
import { aimQuorum } from "#plan/review/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { readNamedFile } from "./folder-tree.js";
import { noteIssues } from "./note-issues.js";
import { listFiles } from "./open-scans.js";
import { pathOnDisk } from "./stored-path.js";

/**
 * A change with the corosync and Ceph clusters of its start; the same one if there are none. What the hosts said counts before the config
 * directory. The files that the change edits give the target.
 */
export function withQuorums(ends: OpenedChange): OpenedChange {
  const { before, after } = ends;
  const proxmox = new Set(before.fleet?.hosts.flatMap(({ id, os }) => (os === "proxmox" ? id : [])));
  const [stated, collected] = [readStated(before).files, readCollected(before).files];
  const known = new Set(collected.map(nameOf));
  const files = [...collected, ...stated.filter((file) => !known.has(nameOf(file)))];
  const { found } = readQuorums(files, before.snapshot, proxmox);
  if (found.length === 0) return ends;
  const edited = readQuorums(findEdited(stated, readStated(after).files), after.snapshot, proxmox);
  // A copy may be stale, so it counts only if the edit changes its links.
  const unedited = readQuorums(stated, after.snapshot, proxmox).found;
  const changed = edited.found.filter(({ links }) => !unedited.some((old) => isSameValue(old.links, links)));
  // A file with none of the hosts' addresses describes another site, or another time.
  const owners = ownersOf(before.snapshot);
  const current = found.filter(({ links }) => links[0]?.ends.some(({ ip }) => ip === null || owners.has(ip)));
  const snapshots = { before: before.snapshot, after: after.snapshot };
  return { ...ends, quorums: current.map((quorum) => aimQuorum(quorum, snapshots, changed)) };
}

/** A network with an issue for each file of corosync or Ceph that was not read. */
export function withUnreadQuorums(network: Network): Network {
  const opened = [readCollected(network), readStated(network)];
  const files = opened.flatMap((each) => each.files);
  const { unread } = readQuorums(files, network.snapshot, new Set());
  return noteIssues(network, [...opened.flatMap(({ issues }) => issues), ...unread]);
}

/** An edit of one copy is enough. One of /etc/hosts may change what any of them means. */
function findEdited(before: readonly QuorumFile[], after: readonly QuorumFile[]): readonly QuorumFile[] {
  const old = new Set(before.map(({ text }) => text));
  const edited = after.filter(({ text }) => !old.has(text));
  const names = new Set(edited.map(nameOf));
  const isNeeded = (name: string): boolean => name === "hosts" || (names.has("hosts") && !names.has(name));
  return [...edited, ...after.filter((file) => isNeeded(nameOf(file)))];
}

function nameOf({ path }: Pick<QuorumFile, "path">): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Files that could be used, and the issues of the others. */
interface OpenedFiles {
  readonly files: readonly QuorumFile[];
  readonly issues: readonly Issue[];
}

const QUORUM = { input: "quorum" } as const;

const listPaths = memoized(
  (tree: MaskedTree) => tryRead(() => listFiles(tree, []).filter(isQuorumFile)) ?? [],
);

/** Only names, addresses and numbers are taken from these files, so they are not masked. */
function readStated({ tree, fleet }: Network): OpenedFiles {
  const [files, issues]: [QuorumFile[], Issue[]] = [[], []];
  const paths = tree === null ? [] : listPaths(tree);
  const homes =
    paths.length === 0
      ? []
      : (fleet?.hosts ?? []).flatMap((host) => homesOf(host).map((home) => ({ ...host, home })));
  for (const path of paths) {
    const read = (): string => tree?.readOriginal(path) ?? "";
    // A file called `hosts` may be anything. A name that it does not resolve has a caveat of its own.
    const isOptional = nameOf({ path }) === "hosts";
    const text = isOptional ? ok(tryRead(read) ?? "") : openInput(QUORUM, path, read);
    const issue = text.ok ? findSavedError(withOwnMark(text.value), path) : text.error;
    const host = homes.find(({ home }) => path.startsWith(`${home}/`))?.id ?? null;
    if (issue !== null && !isOptional) issues.push(issue);
    else if (text.ok) files.push({ path, text: text.value, host });
  }
  return { files, issues };
}

function readCollected({ directory, snapshot }: Network): OpenedFiles {
  const issues: Issue[] = [];
  if (directory === undefined) return { files: [], issues };
  const files = listCollected([...snapshot.hosts.keys()], (host, name) => {
    const path = join(directory, pathOnDisk(`hosts/${host}`, directory), name);
    if (!existsSync(path)) return undefined;
    const text = openInput(QUORUM, `hosts/${host}/${name}`, () =>
      need(readNamedFile(path, "snapshot directory")),
    );
    if (!text.ok) issues.push(text.error);
    return text.ok ? text.value : undefined;
  });
  return { files, issues };
}
