import { existsSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { PINS_FILE } from "#formats/pins/index.js";
import { openInput } from "#formats/reading/index.js";
import { type HostId, type Issue, type NotRead, need, type Result } from "#model/index.js";
import { entriesOf, listSnapshots, SNAPSHOTS_FOLDER } from "./find-working-state.js";
import { readNamedFile } from "./folder-tree.js";
import { parseSnapshotTime } from "./snapshot-time.js";
import { pathOnDisk } from "./stored-path.js";

/** A file of a snapshot that is not part of the kernel's state. */
export interface CollectedInput {
  readonly host: HostId;
  /** Relative to the snapshot directory that was asked for. */
  readonly file: string;
  readonly text: Result<string, Issue>;
  /** It is taken from an earlier snapshot. */
  readonly isEarlier?: true;
}

/** The file with this name of each host that has one. If no host has, those of `findFullSnapshot` count. */
export function readCollectedInputs(
  directory: string,
  hosts: readonly HostId[],
  name: string,
  input: NotRead["input"],
): readonly CollectedInput[] {
  const readIn = (folder: string): readonly CollectedInput[] =>
    hosts.flatMap((host) => {
      const file = posix.join(folder, "hosts", host, name);
      const path = pathOnDisk(join(directory, file));
      const open = (): string => need(readNamedFile(path, "snapshot directory"));
      return existsSync(path) ? { host, file, text: openInput({ input, hosts: [host] }, file, open) } : [];
    });
  const own = readIn("");
  const full = own.length === 0 ? findFullSnapshot(directory) : null;
  return full === null ? own : readIn(`../${basename(full)}`).map((each) => ({ ...each, isEarlier: true }));
}

/**
 * For a snapshot in `snapshots/` whose hosts were not scanned, such as that of `diagnose`: the last one before it whose hosts were.
 * Otherwise null. Every run saves a full snapshot, so none has changed the hosts in between.
 */
export function findFullSnapshot(directory: string): string | null {
  return hasFile(directory, PINS_FILE) ? null : findEarlierWith(directory, PINS_FILE);
}

/** For a snapshot in `snapshots/`, the last one before it in which a host has a file with this name; otherwise null. */
export function findEarlierWith(directory: string, name: string): string | null {
  const path = resolve(directory);
  const timeMs = parseSnapshotTime(basename(path));
  if (timeMs === null || basename(dirname(path)) !== SNAPSHOTS_FOLDER) return null;
  const earlier = listSnapshots(join(directory, "../..")).filter((each) => each.timeMs < timeMs);
  return earlier.find((each) => hasFile(each.directory, name))?.directory ?? null;
}

/** Whether any host of a snapshot has a file with this name. */
export function hasFile(directory: string, name: string): boolean {
  const hosts = join(directory, "hosts");
  return entriesOf(hosts).some((host) => existsSync(join(hosts, host, name)));
}
