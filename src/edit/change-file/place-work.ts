import { isNamingFile } from "#formats/networkd/index.js";
import {
  type ConfigurationTree,
  etcOf,
  type Fleet,
  type FleetHost,
  findRootInTree,
  type HostId,
  hasDigest,
  isNetworkEntry,
  overlayTree,
  type RequestedFile,
  type RequestedWork,
} from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { findPathInTree, type Obstacle, refuseFile, refuseHost } from "#plan/guarded/index.js";
import type { EditedTexts } from "./edit-hosts.js";
import type { ChangeContext, FileInPlace, HostRequest } from "./granting.js";
import { note } from "./messages.js";

interface Placing {
  readonly tree: ConfigurationTree;
  readonly edited: EditedTexts;
  /** The paths that other keys of the change edit. */
  readonly taken: ReadonlySet<string>;
}

/**
 * Joins each host's requests. A file that has a place in the config directory is also put there, so that the model reads it like any
 * other edit. What cannot be written is added to the refusals. An entry whose files are all in place keeps only its check. `copied`: what
 * the hosts have; null for a plan from files alone.
 */
export function placeWork(
  { fleet, work, notes }: Pick<ChangeContext, "fleet" | "work" | "notes">,
  tree: ConfigurationTree,
  edited: EditedTexts,
  copied: readonly FileInPlace[] | null,
): ReadonlyMap<HostId, RequestedWork> {
  if (work.size === 0) return new Map();
  const placing = { tree, edited, taken: new Set(edited.texts.keys()) };
  const placed = new Map<HostId, RequestedWork>();
  const idle = new Set<HostId>();
  for (const host of fleet.hosts) {
    const requests = work.get(host.id)?.map((request) => {
      const { isCopy, files = [], activations = [] } = request;
      const isDone =
        isCopy && files.length > 0 && files.every((file) => isInPlace(host, file, placing, copied));
      if (isDone && activations.length > 0) idle.add(host.id);
      return isDone ? { ...request, files: [], activations: [] } : request;
    });
    if (requests !== undefined) placed.set(host.id, joinRequests(host, requests, placing));
  }
  if (idle.size > 0) notes.push(note.copiedAlready([...idle]));
  if (edited.refusals.length === 0) refuseSharedFiles(fleet, placed, placing);
  if (edited.refusals.length === 0) refuseLastFiles(fleet, placed, placing);
  return placed;
}

/** Without live state, only a copy in the config directory is evidence, and it shows no mode, no owner and no absence. */
function isInPlace(
  host: FleetHost,
  wanted: WantedFile,
  { tree, taken }: Placing,
  copied: readonly FileInPlace[] | null,
): boolean {
  const { at, text, mode, owner } = wanted;
  const { file, isInTree } = locate(host, wanted, tree);
  if (isInTree && (taken.has(file.path) || (file.old ?? null) !== text)) return false;
  if (copied === null) return isInTree && text !== null && (mode ?? owner) === undefined;
  const found = copied.find((each) => each.host === host.id && each.at === at);
  if (found === undefined || !hasDigest(text, found.digest)) return false;
  const isOwner = (name: string, index: number): boolean =>
    [index, index + 2].some((place) => found.owners?.[place] === name);
  const hasMode = mode === undefined || Number.parseInt(mode, 8) === Number.parseInt(found.mode ?? "", 8);
  return hasMode && (owner?.split(":").every(isOwner) ?? true);
}

function joinRequests(host: FleetHost, requests: readonly HostRequest[], placing: Placing): RequestedWork {
  const files: RequestedFile[] = [];
  for (const { source, files: wanted = [], activations = [], checks = [], repeated = "" } of requests) {
    const ofHost = [...wanted, ...activations, ...checks].length === 0 ? null : refuseHost(host);
    const obstacles =
      ofHost === null ? wanted.flatMap((file) => addFile(files, host, file, placing) ?? []) : [ofHost];
    const ofUndo = files.flatMap((file) => refuseRepeating(repeated, file) ?? []);
    placing.edited.refusals.push(
      ...[...obstacles, ...ofUndo].map((each) => ({ ...each, host: host.id, source })),
    );
  }
  return {
    files,
    activations: requests.flatMap(({ activations = [] }) => activations),
    checks: requests.flatMap(({ checks = [] }) => checks),
    isUnproved: requests.some(({ isUnproved }) => isUnproved),
  };
}

/** A rollback removes a new file before it runs the command, and a command that fails leaves the host locked. */
function refuseRepeating(command: string, { at, text, old }: RequestedFile): Obstacle | null {
  const words = command.split(/[\s"'=<>;&|()]+/);
  const name = at.slice(at.lastIndexOf("/") + 1);
  const isUnit = /\/systemd\/system\/[^/]+$/.test(at) && words.includes("systemctl");
  const names = [
    at,
    ...(/\/s?bin\/[^/]+$/.test(at) ? [name] : []),
    ...(isUnit ? [name, name.replace(/\.service$/, "")] : []),
  ];
  if (text === null || old !== undefined || !names.some((each) => words.includes(each))) return null;
  return {
    message: `A rollback would remove \`${at}\`, and then repeat \`activate\`, which needs that file.`,
    hint: "Add `undo` with the command that reverses it. If the host has the file already, that can be the same command.",
  };
}

type WantedFile = NonNullable<HostRequest["files"]>[number];

function addFile(
  files: RequestedFile[],
  host: FleetHost,
  wanted: WantedFile,
  { tree, edited, taken }: Placing,
): Obstacle | null {
  const { file, isInTree } = locate(host, wanted, tree);
  if (taken.has(file.path) || files.some(({ at }) => at === file.at))
    return { message: `The change writes \`${file.at}\` twice.`, hint: "Keep one entry for this file." };
  files.push(file);
  const obstacle = refuseFile(host, { ...file, path: wanted.path ?? file.path });
  if (obstacle === null && isInTree && file.text !== file.old) edited.texts.set(file.path, file.text);
  return obstacle;
}

/** A copied file already has a place of its own, and may hold secrets. So only a generated one is added where nothing reads it. */
function locate(
  host: FleetHost,
  file: WantedFile,
  tree: ConfigurationTree,
): { readonly file: RequestedFile; readonly isInTree: boolean } {
  const path =
    findPathInTree(host, tree, file) ?? (file.path === undefined ? findNewPath(host, file.at) : null);
  if (path === null) return { file: { path: `generated:${host.id}${file.at}`, ...file }, isInTree: false };
  const old = tree.read(path);
  return { file: { ...file, path, ...(old !== null && { old }) }, isInTree: true };
}

/** The names of NICs are read from a host's copy of /etc, even if its other files are laid out differently. */
function findNewPath(host: FleetHost, at: string): string | null {
  const [root, etc] = [findRootInTree(host), etcOf(host)];
  if (root !== null) return `${root}${at}`;
  return etc !== null && at.startsWith("/etc/") && isNamingFile(at) ? at.replace("/etc", () => etc) : null;
}

/** Hosts that share a file in the config directory must all get the same text. */
function refuseSharedFiles(
  fleet: Fleet,
  placed: ReadonlyMap<HostId, RequestedWork>,
  { tree, edited, taken }: Placing,
): void {
  const { texts, refusals } = edited;
  if (texts.size === taken.size) return;
  const target = overlayTree(tree, texts);
  for (const host of fleet.hosts) {
    const own = placed.get(host.id)?.files ?? [];
    const shared = [...listHostFiles(host, tree), ...listHostFiles(host, target)]
      .filter(({ path }) => texts.has(path) && !taken.has(path))
      .find(({ path }) => !own.some((file) => file.path === path && file.text === texts.get(path)));
    if (shared === undefined) continue;
    refusals.push({
      host: host.id,
      message: `This host also reads \`${shared.path}\`, which the change replaces for another host.`,
      hint: "Give all hosts that read it the same file, or give each its own copy in the fleet file.",
      source: null,
    });
  }
}

/** An entry of the fleet file must keep a file, or the target could not be read. */
function refuseLastFiles(
  { hosts }: Fleet,
  placed: ReadonlyMap<HostId, RequestedWork>,
  { tree, edited }: Placing,
): void {
  const target = overlayTree(tree, edited.texts);
  const exists = (files: ConfigurationTree, path: string): boolean =>
    files.read(path) !== null || files.list(path).length > 0;
  for (const { id, configuration } of hosts) {
    if (!placed.get(id)?.files.some(({ text }) => text === null)) continue;
    const emptied = configuration.filter(({ path }) => exists(tree, path) && !exists(target, path));
    edited.refusals.push(
      ...emptied.map((entry) => ({
        host: id,
        message: `The change removes the last file of \`${entry.path}\`${isNetworkEntry(entry) ? ", so the next boot would not set up that network" : ", which the fleet file lists"}.`,
        hint: "Write the file that replaces it in the same change.",
        source: null,
      })),
    );
  }
}
