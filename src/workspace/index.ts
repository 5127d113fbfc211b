/**
 * Opens local inputs that the operator names: files, directories, git revisions and snapshots.
 *
 * For: size limits, finding the newest state, and running `git` and `nix-instantiate`.
 * Not for: what a file means (`formats`, `simulate/boot`), or hosts.
 * Law: nothing is written here, and unreadable input is a failure that names it.
 */

export {
  type AppliedFiles,
  appliedSchema,
  digestOfText,
  findUnsynced,
  type HeldFile,
  inheritApplied,
  maskedDigest,
  maskedText,
  readAppliedFiles,
  renderAppliedFiles,
} from "./applied-files.js";
export { findChangeFiles } from "./change-files.js";
export { changeLive, isIdle } from "./change-live.js";
export { type ComparedFile, compareHeldFiles, listFoundFiles, SHARED_FINDINGS } from "./compare-files.js";
export { COPIED_FILE, copiedSchema } from "./copied-files.js";
export { type FoundSource, findSource, type SourceSearch } from "./find-source.js";
export {
  FLEET_FILE,
  findWorkingState,
  isDownIn,
  listSnapshots,
  newSnapshotFolder,
} from "./find-working-state.js";
export { type FolderTreeOptions, MAX_SNAPSHOT_BYTES, openFolderTree, readNamedFile } from "./folder-tree.js";
export { askGit } from "./git-command.js";
export { readGuardedTexts } from "./guarded-texts.js";
export { listHeldFiles } from "./held-files.js";
export { holdHosts } from "./hold-hosts.js";
export { leaveOut } from "./leave-out.js";
export { findChangeOfPlan, listConfigFiles, listSnapshotFiles, listSourceFiles } from "./list-inputs.js";
export { readListedNodes } from "./listed-nodes.js";
export { loadFleet, loadFleetOfTree } from "./load-fleet.js";
export { loadLive } from "./load-live.js";
export { loadPlan } from "./load-plan.js";
export { loadSnapshot } from "./load-snapshot.js";
export { locateEnds, placeBeside } from "./locate-ends.js";
export { say } from "./messages.js";
export { namePlace, nameTree, realPlace } from "./name-places.js";
export { readBalancerFiles } from "./open-balancers.js";
export { type EditRequest, edit, openEdits } from "./open-change.js";
export {
  type FleetSource,
  type LiveSource,
  type NetworkSource,
  openNetwork,
  openWholeNetwork,
  type StandIn,
} from "./open-network.js";
export { withOtherInputs } from "./open-other-inputs.js";
export { withPodNetworks, withPodNetworksAtEnds } from "./open-pod-networks.js";
export { withQuorums } from "./open-quorums.js";
export { openScans } from "./open-scans.js";
export { readPackageVersion } from "./package-version.js";
export { readOldTexts, readPlannedTexts, readStartText } from "./planned-texts.js";
export { isChangeFile, openPlannedTree, type PlannedTree, startOf } from "./planned-tree.js";
export { ARP_FILE, readArpAnswers } from "./read-arp-answers.js";
export { MEASURED_FILE } from "./read-measured.js";
export { type NixUse, readConfigurations } from "./read-nixos-file.js";
export { decodePaste, isSnapshotFolder, MAX_PASTE, readPastes } from "./read-paste.js";
export { readSavedFile } from "./read-saved-file.js";
export { readSources } from "./read-sources.js";
export { DIAGNOSIS_FILE } from "./snapshot-gaps.js";
export { pathOnDisk } from "./stored-path.js";
export { type FleetFromHere, isThisMachine, seenFromHere } from "./this-machine.js";
export { describeCheckout, findCommit, listEditedFiles, openTree, placeOfTree } from "./tree-reference.js";
export { findUndoneCommits, findUnreadHistory } from "./undone-commits.js";
