import { readSnapshot, type SnapshotReading } from "#formats/iproute2/index.js";
import { err, type Failure, failureOfIssues, type Result, treeOf } from "#model/index.js";
import type { CollectedSnapshot } from "./collect-snapshot.js";

/** Reads what was collected as a snapshot; `root` is what its places begin with. What is wrong beyond doubt is a failure. */
export function readCollected(collected: CollectedSnapshot, root: string): Result<SnapshotReading, Failure> {
  const reading = readSnapshot(treeOf(collected.files));
  return reading.ok ? reading : err(failureOfIssues(reading.error, root));
}
