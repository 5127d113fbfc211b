import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { tryRead } from "#model/index.js";
import { parseSnapshotTime, renderSnapshotTime } from "./snapshot-time.js";

/** The name of the fleet file that commands look for. */
export const FLEET_FILE = "pointsman.yaml";
/** The directory next to it, with one timestamped subdirectory per snapshot. */
export const SNAPSHOTS_FOLDER = "snapshots";

/** The inputs in a working directory, for commands that are not told where the network is described. */
export interface WorkingState {
  /** null where there is no fleet file. */
  readonly fleet: string | null;
  /** The newest snapshot, or null. */
  readonly snapshot: { readonly directory: string; readonly timeMs: number } | null;
}

/** The directory for a snapshot taken at this time, next to its fleet file: commands use the newest one. */
export function newSnapshotFolder(fleetFile: string, timeMs: number): string {
  return join(dirname(fleetFile), SNAPSHOTS_FOLDER, renderSnapshotTime(timeMs));
}

/** Finds `pointsman.yaml` and the newest directory in `snapshots/` that has hosts; anything unreadable counts as missing. */
export function findWorkingState(folder: string): WorkingState {
  const fleet = join(folder, FLEET_FILE);
  return { fleet: existsSync(fleet) ? fleet : null, snapshot: listSnapshots(folder)[0] ?? null };
}

/** The directories in a working directory's `snapshots/` that have hosts, the newest first. One that reached none of them is left out. */
export function listSnapshots(folder: string): readonly NonNullable<WorkingState["snapshot"]>[] {
  const snapshots = snapshotsOf(join(folder, SNAPSHOTS_FOLDER)).sort((a, b) => b.timeMs - a.timeMs);
  return snapshots.filter(
    ({ directory }) => existsSync(join(directory, "hosts")) && !reachedNoHost(directory),
  );
}

function reachedNoHost(snapshot: string): boolean {
  const hosts = entriesOf(join(snapshot, "hosts"));
  return hosts.length > 0 && hosts.every((host) => isDownIn(snapshot, host));
}

/** Whether a host did not answer when a snapshot was taken. */
export function isDownIn(snapshot: string, host: string): boolean {
  return existsSync(join(snapshot, "hosts", host, "not-reached.txt"));
}

function snapshotsOf(path: string): { readonly directory: string; readonly timeMs: number }[] {
  return entriesOf(path).flatMap((name) => {
    const timeMs = parseSnapshotTime(name);
    return timeMs === null ? [] : [{ directory: join(path, name), timeMs }];
  });
}

/** The names in a directory; empty if it cannot be read. */
export function entriesOf(path: string): readonly string[] {
  return tryRead(() => readdirSync(path)) ?? [];
}
