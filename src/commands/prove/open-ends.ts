import { existsSync } from "node:fs";
import { err, type Failure, ok, type Result, type Snapshot } from "#model/index.js";
import { findSnapshotName, type PlanFile } from "#plan/file/index.js";
import {
  type ChangeEnds,
  changeLive,
  edit,
  isChangeFile,
  openNetwork,
  openWholeNetwork,
  type PlannedTree,
  placeBeside,
} from "#workspace/index.js";

/** Reads both networks of a plan from a checkout, as `plan` did; the error says in words why they cannot be read. */
export function openEnds(plan: PlanFile, planned: PlannedTree): Result<ChangeEnds, string> {
  if (plan.readWith?.snapshots === true) return err("it was made from two snapshots");
  const name = findSnapshotName(plan);
  if (name === null) return inWords(openFiles(plan, planned, undefined));
  const directory = placeBeside(planned.fleetFile, name);
  if (!existsSync(directory)) return err(`it starts from the snapshot \`${name}\`, which the checkout lacks`);
  const collected = openNetwork({ kind: "snapshot", directory });
  if (!collected.ok) return inWords(collected);
  const files = openFiles(plan, planned, collected.value.snapshot);
  return inWords(files.ok ? changeLive(directory, files.value, collected) : files);
}

function inWords(ends: Result<ChangeEnds, Failure>): Result<ChangeEnds, string> {
  return ends.ok ? ends : err(`they cannot be read here. ${ends.error.message.replace(/\.$/, "")}`);
}

function openFiles(
  { readWith = {} }: PlanFile,
  planned: PlannedTree,
  state: Snapshot | undefined,
): Result<ChangeEnds, Failure> {
  const { fleetFile: file, from, to } = planned;
  const source = { kind: "fleet", isInTree: readWith.ownFleets === true, ...(state && { state }) } as const;
  if (isChangeFile(planned)) {
    const edited = edit({ from: { ...source, file, tree: from }, change: to, ...(state && { live: state }) });
    if (!edited.ok) return edited;
    const { before, after } = edited.value;
    return ok({ before, after: after ?? before });
  }
  const toFleet = readWith.toFleet === undefined ? file : placeBeside(file, readWith.toFleet);
  const before = openWholeNetwork({ ...source, file, tree: from });
  if (!before.ok) return before;
  const after = openWholeNetwork({ ...source, file: toFleet, tree: to });
  return after.ok ? ok({ before: before.value, after: after.value }) : after;
}
