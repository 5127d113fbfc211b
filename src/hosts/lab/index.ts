/**
 * The lab: a fleet or a snapshot as real hosts on this machine, in network namespaces wired as it says; with systemd, SSH and files of
 * their own where asked.
 *
 * For: trying on this machine's kernel what is meant for hosts that matter, with faults put in on purpose.
 * Not for: deciding what the hosts are (that follows from a snapshot, in `commands`) or what a change does to them.
 * Law: only addresses inside the lab's own namespaces are touched; whatever is made carries the lab's label, and is found and removed
 * by it also after the process that made it is gone.
 *
 * Folders:
 * - `platforms`: the files of a lab host, for each operating system.
 * - `root`: the root file systems that lab hosts share.
 */

export { type Direction, type LabCable, labCut, labHeal, labLoss, labSlow } from "./impair.js";
export type { Lab, LabPort, LabRecord } from "./lab.js";
export { labDown, labDownAll } from "./lab-down.js";
export {
  type ExecOptions,
  type ExecResult,
  labExec,
  labNetworkWords,
  labReach,
  labWords,
} from "./lab-exec.js";
export { type LabSummary, labList, openLab } from "./lab-list.js";
export { labUp } from "./lab-up.js";
export { defaultPlaces, type LabPlaces } from "./places.js";
export {
  hasStore,
  type InstallCommand,
  installSystem,
  type LabFile,
  type PlatformHost,
  platformFiles,
  rootKindOf,
} from "./platforms/index.js";
export { findStandIn } from "./platforms/k3s-files.js";
export type { RootKind } from "./platforms/platform-files.js";
export { labFreeze, labKill, labReboot, labStart, labThaw } from "./power.js";
export { ensureRoot } from "./root/index.js";
export { LabError, type LabErrorCode } from "./root/lab-error.js";
export type {
  LabHost,
  LabLink,
  LabSegment,
  LabSpecification,
  NamespaceHost,
  SystemdHost,
} from "./specification.js";
export { labStateFolder } from "./state-folder.js";
