import type { PlanFile } from "./schema.js";

const LIVE_STATE = /^The hosts are as `(.+)` has them; `apply` looks again before it changes anything\.$/;

/** The snapshot directory that a plan starts from; null for a plan from files. Older plans name it only in a sentence. */
export function findSnapshotName({
  snapshot,
  assumptions,
}: Pick<PlanFile, "snapshot" | "assumptions">): string | null {
  return snapshot ?? assumptions.flatMap((text) => LIVE_STATE.exec(text)?.[1] ?? [])[0] ?? null;
}
