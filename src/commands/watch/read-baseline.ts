import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFile } from "#disk/index.js";
import type { CollectedSnapshot } from "#hosts/collect/index.js";
import { type Failure, type HostId, loginsOf, ok, type Result } from "#model/index.js";
import { type Baseline, buildBaseline, type Shard } from "#monitor/watch/index.js";
import { type FleetSource, loadSnapshot, openNetwork } from "#workspace/index.js";

/** Builds a baseline from a snapshot directory. */
export function wantSnapshot(
  directory: string,
  fleet: FleetSource,
  nowMs: number,
  shard?: Shard,
): Result<Baseline, Failure> {
  const collected = listCollected(directory);
  if (!collected.ok) return collected;
  const network = openNetwork({ kind: "live", directory, fleet });
  if (!network.ok) return network;
  const logins = network.value.fleet === null ? [] : loginsOf(network.value.fleet);
  const read = logins.filter((host) => collected.value.includes(host));
  return ok(buildBaseline(network.value, read, nowMs, shard));
}

/**
 * The same for a snapshot in memory. It is written to a temporary directory, so that it is joined with its fleet as in every other
 * command.
 */
export function wantCollected(
  { files }: CollectedSnapshot,
  fleet: FleetSource,
  nowMs: number,
  shard?: Shard,
): Result<Baseline, Failure> {
  const directory = mkdtempSync(join(tmpdir(), "pointsman-watch-"));
  try {
    for (const [name, text] of files)
      writeFile(join(directory, name), text, { tree: directory, isScratch: true });
    return wantSnapshot(directory, fleet, nowMs, shard);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns only names, so that a large snapshot is not in memory twice. */
function listCollected(directory: string): Result<readonly HostId[], Failure> {
  const state = loadSnapshot(directory);
  if (!state.ok) return state;
  return ok(
    [...state.value.snapshot.hosts].flatMap(([id, { addresses }]) => (addresses.length > 0 ? id : [])),
  );
}
