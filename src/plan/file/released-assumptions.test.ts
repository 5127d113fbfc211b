import { expect, it } from "vitest";
import { findSnapshotName } from "./released-assumptions.js";

it("finds the snapshot of a plan by its key, or by the sentence of an older release", () => {
  const other = "Each node of cluster `home` has run a pod.";
  const older = "The hosts are as `snapshots/a` has them; `apply` looks again before it changes anything.";
  expect(findSnapshotName({ snapshot: "snapshots/b", assumptions: [other] })).toBe("snapshots/b");
  expect(findSnapshotName({ assumptions: [other, older] })).toBe("snapshots/a");
  expect(findSnapshotName({ assumptions: [other] })).toBeNull();
});
