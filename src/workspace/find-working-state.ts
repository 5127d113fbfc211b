import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { tryRead } from "#model/index.js";
import { parseSnapshotTime, renderSnapshotTime } from "./snapshot-time.js";

/** The name of the fleet file that verbs look for. */
export const FLEET_FILE = "pointsman.yaml";
/** The folder beside it in which each snapshot has one named by its time. */
export const SNAPSHOTS_FOLDER = "snapshots";

/** What a working folder has for verbs that are not told where the network is described. */
export interface WorkingState {
  /** null where there is no fleet file. */
  readonly fleet: string | null;
  /** The newest snapshot, or null. */
  readonly snapshot: { readonly directory: string; readonly timeMs: number } | null;
}

/** Where a snapshot of this time belongs, beside its fleet file: the newest one is what verbs take. */
export function newSnapshotFolder(fleetFile: string, timeMs: number): string {
  return join(dirname(fleetFile), SNAPSHOTS_FOLDER, renderSnapshotTime(timeMs));
}

/** Finds `pointsman.yaml` and the newest folder of `snapshots/` that has hosts; what cannot be read is not there. */
export function findWorkingState(folder: string): WorkingState {
  const fleet = join(folder, FLEET_FILE);
  const snapshots = snapshotsOf(join(folder, SNAPSHOTS_FOLDER)).sort((a, b) => b.timeMs - a.timeMs);
  return {
    fleet: existsSync(fleet) ? fleet : null,
    snapshot: snapshots.find(({ directory }) => existsSync(join(directory, "hosts"))) ?? null,
  };
}

function snapshotsOf(path: string): { readonly directory: string; readonly timeMs: number }[] {
  return entriesOf(path).flatMap((name) => {
    const timeMs = parseSnapshotTime(name);
    return timeMs === null ? [] : [{ directory: join(path, name), timeMs }];
  });
}

/** The names in a folder; none where it cannot be read. */
export function entriesOf(path: string): readonly string[] {
  return tryRead(() => readdirSync(path)) ?? [];
}
