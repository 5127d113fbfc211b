import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type HostsRequest, openHosts } from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import { type Fleet, ok } from "#model/index.js";
import { writeOutputTree } from "#output/terminal/index.js";
import { type AppliedFiles, newSnapshotFolder, renderAppliedFiles } from "#workspace/index.js";
import { collectFrom, isComplete } from "../collect/collect.js";

/**
 * Saves a snapshot next to the fleet file, and returns its directory; null if a host was not read. Hosts are reached as in the run, so
 * renumbered ones need no new entry in `known_hosts`.
 */
export async function refreshSnapshot(
  { fleet, fleetFile }: { readonly fleet: Fleet; readonly fleetFile: string },
  hosts: HostsRequest,
  applied: AppliedFiles,
): Promise<string | null> {
  if (existsSync(newSnapshotFolder(fleetFile, Date.now()))) await passSecond(Date.now());
  const startMs = Date.now();
  const collected = await closeAfter(openHosts(hosts), async ({ sessionOf }) =>
    ok(await collectFrom(fleet, sessionOf)),
  );
  if (!collected.ok || !isComplete(collected.value)) return null;
  const directory = newSnapshotFolder(fleetFile, startMs);
  await writeOutputTree(directory, new Map([...collected.value.files, ...renderAppliedFiles(applied)]));
  await passSecond(startMs);
  return directory;
}

/** A snapshot is named after a second, which the commands before and after this one must not share. */
function passSecond(timeMs: number): Promise<void> {
  return sleep(Math.max(0, timeMs - (timeMs % 1000) + 1001 - Date.now()));
}
