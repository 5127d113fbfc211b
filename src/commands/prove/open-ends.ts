import { existsSync } from "node:fs";
import { err, type Failure, ok, type Result, type Snapshot } from "#model/index.js";
import { listLoadingHosts, type PlanFile } from "#plan/file/index.js";
import { alignIpv6, changeBetween, type OpenedChange } from "#simulate/boot/index.js";
import {
  changeLive,
  edit,
  isChangeFile,
  leaveOut,
  loadLive,
  openNetwork,
  openWholeNetwork,
  type PlannedTree,
  placeBeside,
} from "#workspace/index.js";

/** Reads both networks of a plan from a checkout, as `plan` did; the error says in words why they cannot be read. */
export function openEnds(plan: PlanFile, planned: PlannedTree): Result<OpenedChange, string> {
  if (plan.readWith?.snapshots === true) return err("the plan was made from two snapshots");
  const name = plan.snapshot;
  if (name === undefined) {
    const whole = openFiles(plan, planned, undefined);
    const ends = inWords(whole.ok ? leaveOut(whole.value, planned.leaveOut) : whole);
    return ends.ok ? ok(alignIpv6(ends.value)) : ends;
  }
  const directory = placeBeside(planned.fleetFile, name);
  if (!existsSync(directory))
    return err(`the plan starts from the snapshot \`${name}\`, which is not in the checkout`);
  const collected = openNetwork({ kind: "snapshot", directory });
  if (!collected.ok) return inWords(collected);
  const loading = listLoadingHosts(plan);
  // `--load` takes the checkout for what the hosts have.
  const { held: _, ...asNamed } = planned;
  const isLoad = loading.length > 0 && plan.from === plan.to;
  const whole = openFiles(plan, isLoad ? asNamed : planned, collected.value.snapshot, directory);
  const files = whole.ok ? leaveOut(whole.value, planned.leaveOut) : whole;
  if (!files.ok) return inWords(files);
  if (loading.length > 0) return inWords(loadLive(directory, files.value, loading));
  return inWords(changeLive(directory, files.value, collected));
}

function inWords(ends: Result<OpenedChange, Failure>): Result<OpenedChange, string> {
  return ends.ok ? ends : err(`the checkout cannot be read. ${ends.error.message.replace(/\.$/, "")}`);
}

function openFiles(
  { readWith = {} }: PlanFile,
  planned: PlannedTree,
  state: Snapshot | undefined,
  directory?: string,
): Result<OpenedChange, Failure> {
  const { fleetFile: file, from, to, nix = "auto", held } = planned;
  const source = {
    kind: "fleet",
    nix,
    isInTree: readWith.ownFleets === true,
    ...(state && { state }),
  } as const;
  if (isChangeFile(planned)) {
    const edited = edit({
      isPlanned: true,
      from: { ...source, file, tree: from, held },
      change: to,
      leaveOut: planned.leaveOut,
      ...(state && { live: state, directory }),
    });
    if (!edited.ok) return edited;
    const { before, after, details } = edited.value;
    return ok({ ...details, before, after: after ?? before });
  }
  const toFleet = readWith.toFleet === undefined ? file : placeBeside(file, readWith.toFleet);
  const before = openWholeNetwork({ ...source, file, tree: from, held });
  if (!before.ok) return before;
  const after = openWholeNetwork({ ...source, file: toFleet, tree: to });
  return after.ok ? ok(changeBetween(before.value, after.value)) : after;
}
