import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import {
  type CheckoutNote,
  type HostsRequest,
  type RunFolder,
  readCheckoutNote,
  readStartNote,
} from "#apply/prepare/index.js";
import { writeFile } from "#disk/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import { type FleetChange, openFleetFile } from "#hosts/discover/index.js";
import { distinctBy, type Fleet, isSpareNic, type Port, type Segment, sha256Of } from "#model/index.js";
import { addOutputFiles, orFail } from "#output/terminal/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import {
  type AppliedFiles,
  digestOfText,
  FLEET_FILE,
  findWorkingState,
  inheritApplied,
  openTree,
  readAppliedFiles,
  realPlace,
} from "#workspace/index.js";
import { closeCopies } from "../init/close-copies.js";
import { findKnownFindings } from "../init/findings.js";
import { findRewritten } from "./adopt-drift.js";
import { findMovedLogins, type MovedLogin } from "./follow-addresses.js";
import { findStaleCopies, recordRun } from "./follow-hosts.js";
import { followRenames, withRenamedPorts } from "./follow-renames.js";
import { listBehind } from "./left-behind.js";
import { refreshSnapshot } from "./refresh-snapshot.js";
import { compareFiles, type DifferingFile, type RunEnd, writeFiles } from "./sync-files.js";

/** A run that has left all hosts at one end of its plan, and the checkout that is to follow. */
export interface SyncRequest {
  readonly folder: RunFolder;
  readonly read: ReadPlan;
  readonly end: RunEnd;
  readonly hosts: HostsRequest;
  readonly fleet: Fleet;
  readonly fleetFile: string;
  /** Which config files may be written. A directory that `--from` names is often kept as the old state, so `home` leaves it alone. */
  readonly writes: "none" | "home" | "all";
}

/** What was updated, and what is left to the operator. */
export interface SyncResult {
  /** With paths that this process can open. */
  readonly files: readonly DifferingFile[];
  /** Whether those that were behind have been written. */
  readonly isWritten: boolean;
  readonly fleetChanges: readonly FleetChange[];
  readonly logins: readonly MovedLogin[];
  /** null if the fleet has no snapshots. Its directory is null if a host was not read. */
  readonly snapshot: { readonly directory: string | null } | null;
}

/** Marks a run whose edits Pointsman wrote to the checkout, and therefore also takes out after a rollback. */
const SYNCED = "synced";

/** Brings config files, fleet file and snapshot in line with a run. Throws a `CommandFailure` if a file cannot be read or written. */
export async function syncCheckout(request: SyncRequest): Promise<SyncResult> {
  const { folder, read, end, hosts, fleet, fleetFile } = request;
  const note = readCheckoutNote(folder);
  const directory = findDirectory(request, note);
  const isHome = realPlace(directory) === realPlace(dirname(fleetFile));
  const isWritten = mayWrite(request, isHome);
  const files = note === null ? [] : compareFiles(note, end);
  if (isWritten) await writeBehind(folder, directory, files);
  const logins =
    hosts.reach.kind === "ssh" ? await findMovedLogins(fleet, read, end, hosts.reach.configFile) : [];
  const fleetChanges = [
    ...(await updateFleetFile(request, logins, isWritten ? note : null)),
    ...(isWritten ? await followRenames(request) : []),
  ];
  const last = basename(fleetFile) === FLEET_FILE ? findWorkingState(dirname(fleetFile)).snapshot : null;
  const result = { isWritten, fleetChanges, logins };
  const placed = (file: DifferingFile): DifferingFile => ({ ...file, path: join(directory, file.path) });
  if (last === null) return { ...result, files: files.map(placed), snapshot: null };
  const known = describeApplied(request, isHome ? note : null, readAppliedFiles(last.directory));
  const applied = isWritten && isHome ? withAgreed(known, files) : known;
  const isFromInit = isHome && findKnownFindings(directory) !== null;
  const refreshed = await refreshSnapshot(
    { ...request, fleet: withRenamedPorts(request) },
    applied,
    isFromInit,
  );
  const surveyed = { directory, plan: read.plan, end, surveys: refreshed.surveys };
  const rewritten = findRewritten(request, isHome ? refreshed.directory : null);
  const stale = distinctBy([...findStaleCopies(surveyed), ...rewritten], ({ path }) => path).filter(
    ({ path }) => !files.some((file) => file.path === path),
  );
  const added = rewritten.flatMap(({ path }) => (existsSync(join(directory, path)) ? [] : path));
  if (isWritten) await writeBehind(folder, directory, stale);
  closeCopies(directory, added);
  if (isFromInit && refreshed.directory !== null)
    await recordRun(surveyed, { old: last.directory, now: refreshed.directory });
  return { ...result, files: [...files, ...stale].map(placed), snapshot: { directory: refreshed.directory } };
}

function mayWrite({ writes, folder }: SyncRequest, isHome: boolean): boolean {
  return writes === "all" || (writes === "home" && isHome) || existsSync(join(folder.path, SYNCED));
}

/** The run's directory may be a copy from another checkout, whose files must stay as they are. */
function findDirectory({ folder, fleetFile }: SyncRequest, note: CheckoutNote | null): string {
  if (note === null) return dirname(fleetFile);
  const home = dirname(readStartNote(folder)?.fleetPath ?? fleetFile);
  return resolve(dirname(fleetFile), relative(home, note.directory));
}

async function writeBehind(
  folder: RunFolder,
  directory: string,
  files: readonly DifferingFile[],
): Promise<void> {
  if (!files.some(({ kind }) => kind === "behind")) return;
  markSynced(folder);
  await writeFiles(directory, files);
}

function markSynced(folder: RunFolder): void {
  writeFile(join(folder.path, SYNCED), "");
}

function otherEnd(end: RunEnd): RunEnd {
  return end === "after" ? "before" : "after";
}

/** Merges as `init` does, so comments and the operator's own values stay. */
async function updateFleetFile(
  { folder, fleet, fleetFile, read, end }: SyncRequest,
  logins: readonly MovedLogin[],
  note: CheckoutNote | null,
): Promise<readonly FleetChange[]> {
  const { vips = {}, oldVips = {} } = note ?? {};
  const entryOf = (vip: string | undefined) => (vip === undefined ? {} : { vip });
  const moved = logins.filter(({ kind }) => kind === "ssh");
  const cabled = end === "after" ? findAssumedPorts(fleet, read) : [];
  if (moved.length + cabled.length + Object.keys(vips).length === 0) return [];
  const describe = (side: "old" | "now", hasVips: boolean) => ({
    comments: [],
    tree: {
      hosts: Object.fromEntries(moved.map((login) => [login.host, { ssh: login[side] }])),
      segments: Object.fromEntries(
        side === "now"
          ? cabled.map(({ id, ports }) => [
              id,
              {
                ports: ports.map(({ host, link, vlan, followsHost }) => ({
                  host,
                  link,
                  ...(vlan === undefined ? {} : { [followsHost ? "nativeVlan" : "vlan"]: vlan }),
                })),
              },
            ])
          : cabled.flatMap(({ id }) =>
              fleet.segments.some((own) => own.id === id) ? [[id, { ports: [] }]] : [],
            ),
      ),
      clusters: Object.fromEntries(
        Object.entries(vips).map(([name, vip]) => [name, entryOf(hasVips ? vip : oldVips[name])]),
      ),
    },
  });
  const old = orFail(openTree(fleetFile)).read(basename(fleetFile));
  const file = openFleetFile(old);
  if (!file.ok)
    return moved.map(({ host, old: from, now: to }) => ({
      kind: "kept",
      path: ["hosts", host, "ssh"],
      from,
      to,
    }));
  const { text, changes } = file.value.update(
    describe("now", end === "after"),
    describe("old", end === "before"),
  );
  // A new virtual IP may be the run's only edit.
  if (Object.keys(vips).length > 0) markSynced(folder);
  if (text !== old) await addOutputFiles(dirname(fleetFile), new Map([[basename(fleetFile), text]]));
  return changes;
}

/** The NICs that the run has put to use, by segment, if the fleet file does not list them. */
function findAssumedPorts(fleet: Fleet, { before, after }: ReadPlan): readonly Segment[] {
  const listed = new Set(
    fleet.segments.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)),
  );
  const isAssumed = ({ host, link }: Port): boolean =>
    !listed.has(`${host} ${link}`) &&
    isSpareNic(before.hosts.get(host), link) &&
    !isSpareNic(after.hosts.get(host), link);
  return (listed.size === 0 ? [] : after.segments)
    .map(({ id, ports }) => ({ id, ports: ports.filter(isAssumed) }))
    .filter(({ ports }) => ports.length > 0);
}

/** What a run has given both sides is what they last had in common. A host that has since lost it has drifted. */
function withAgreed(applied: AppliedFiles, written: readonly DifferingFile[]): AppliedFiles {
  const files = (applied.files ?? []).map((file) => {
    const own = written.find(({ path }) => path === file.path);
    if (own?.kind !== "behind" || file.run !== undefined) return file;
    return { ...file, agreed: digestOfText(own.text && maskSecrets(own.path, own.text)) };
  });
  return { ...applied, files };
}

function describeApplied(
  request: SyncRequest,
  note: CheckoutNote | null,
  last: AppliedFiles | null,
): AppliedFiles {
  const { folder, read, end } = request;
  const digests = Object.fromEntries(read.plan.files.map((file) => [file.path, file[end]]));
  // Files that are in line by now need no entry.
  const behind = new Set(note && compareFiles(note, end).map(({ path }) => path));
  const files = note?.files ?? [];
  const isOurs = (path: string): boolean => path in digests || files.some((file) => file.path === path);
  const unsynced = files
    .filter(({ path }) => behind.has(path))
    .map(({ path, [end]: text, [otherEnd(end)]: old }) => ({
      path,
      run: folder.runId,
      old: old === null ? null : sha256Of(old),
      text,
    }));
  return {
    digests: { ...last?.digests, ...digests },
    files: listBehind(request, inheritApplied(request.fleetFile).files),
    unsynced: [...(last?.unsynced ?? []).filter(({ path }) => !isOurs(path)), ...unsynced],
  };
}
