import { statSync } from "node:fs";
import {
  type ConfigurationTree,
  err,
  type Failure,
  failure,
  formatSource,
  ok,
  type Result,
  type Snapshot,
  treeOf,
} from "#model/index.js";
import { say } from "./messages.js";
import { openEdits } from "./open-change.js";
import type { FleetSource } from "./open-network.js";
import type { NixUse } from "./read-nixos-file.js";
import { openTree, placeOfTree } from "./tree-reference.js";

/** How a plan names its start and target: each is a file tree, but the target may be a change file that edits the start. */
export interface PlannedTree {
  readonly fleetFile: string;
  readonly from: string;
  readonly to: string;
  readonly nix?: NixUse;
  /** The hosts as the plan has them at its start. */
  readonly start?: Snapshot | undefined;
  /** Its snapshot directory, which has the hosts' own versions of the files of its start. */
  readonly held?: string;
  /** The hosts that the plan leaves out of its change. */
  readonly leaveOut?: readonly string[];
}

/** Whether a plan's target is a change file rather than a file tree. */
export function isChangeFile({ fleetFile, to }: Pick<PlannedTree, "fleetFile" | "to">): boolean {
  if (to.startsWith("git:")) return false;
  return statSync(placeOfTree(fleetFile, to), { throwIfNoEntry: false })?.isFile() === true;
}

/** The files that a plan starts from. */
export function startOf({ fleetFile, from, nix = "auto", held }: PlannedTree): FleetSource {
  return { kind: "fleet", file: fleetFile, tree: from, nix, held };
}

/** The target files of a plan: a file tree, or the recomputed edits of a change file. */
export function openPlannedTree(planned: PlannedTree): Result<ConfigurationTree, Failure> {
  const { fleetFile, to, start, leaveOut } = planned;
  if (!isChangeFile(planned)) {
    const tree = openTree(fleetFile, to);
    return tree.ok || !/\.ya?ml$/.test(to) ? tree : err(say.noPlannedChange(to));
  }
  const change = placeOfTree(fleetFile, to);
  const live = start === undefined ? {} : { live: start };
  const edited = openEdits({
    isPlanned: true,
    from: startOf(planned),
    change,
    leaveOut,
    ...live,
  });
  if (!edited.ok) return edited;
  const [refused] = edited.value.refusals;
  if (refused !== undefined) {
    const { message, hint, source } = refused;
    const where = source === null ? null : formatSource(source);
    return err(failure("refused", message, { where, hint }));
  }
  const { tree, details } = edited.value;
  const requested = [...details.requested.values()]
    .flatMap(({ files }) => files)
    .flatMap(({ path, text }) => (text === null ? [] : [[path, text] as const]));
  return ok(treeOf(new Map([...requested, ...tree])));
}
