import type { OtherFile } from "#model/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { compareHeldFiles, findCommit, isChangeFile, openTree } from "#workspace/index.js";
import type { GivenInputs } from "./name-inputs.js";

/** The drifted files that a plan would replace. A change file edits them as the hosts have them, so it replaces none. */
export function findUndoneDrift(inputs: GivenInputs | undefined, change: OpenedChange): readonly OtherFile[] {
  const { before, after } = change;
  if (inputs?.kind !== "files" || change.liveStart === null || after.fleet === null) return [];
  const { fleet: fleetFile, from, to } = inputs;
  if (to !== null && isChangeFile({ fleetFile, to })) return [];
  const [named, target] = [openTree(fleetFile, from), openTree(inputs.toFleet ?? fleetFile, to)];
  if (!named.ok || !target.ok) return [];
  const commit = findCommit(fleetFile, to ?? undefined) ?? undefined;
  const wanted = { fleetFile, fleet: after.fleet, tree: target.value, commit, snapshot: change.liveStart };
  // An operator who names the hosts' version as the start means to replace it.
  return compareHeldFiles(wanted).filter(
    ({ isDrift, path }) => isDrift && before.tree?.readOriginal(path) !== named.value.read(path),
  );
}
