/**
 * The lab: runs a fleet or snapshot as real hosts on this machine, in network namespaces with the same wiring; optionally with systemd,
 * SSH and their own files.
 *
 * For: testing changes meant for production hosts on this machine's kernel, with injected faults.
 * Not for: deciding what the hosts are (`commands` derives that from a snapshot) or what a change does to them.
 * Law: only addresses inside the lab's own namespaces are touched; every resource carries the lab's label, by which it can be found and
 * removed even after the creating process has exited.
 *
 * Folders:
 * - `kubeadm`: a real Kubernetes cluster on lab hosts.
 * - `platforms`: the files of a lab host, for each operating system.
 * - `root`: the root file systems that lab hosts share.
 */

export { missingPodControllers } from "./control-groups.js";
export { type Direction, type LabCable, labCut, labCutVlan, labHeal, labLoss, labSlow } from "./impair.js";
export {
  type LabCluster,
  type LabNode,
  NODE_INIT,
  nodeFiles,
  PROXY_MODES,
  type ProxyMode,
} from "./kubeadm/index.js";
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
export { type LabDriver, requireDrivers, requireRoot } from "./machine.js";
export { defaultPlaces, type LabPlaces } from "./places.js";
export {
  guestPortFiles,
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
export { labChannel, labTagNative } from "./rewire.js";
export { downloadPackages } from "./root/download-packages.js";
export { findMirror } from "./root/find-mirror.js";
export { canHaveKubernetes, ensureRoot } from "./root/index.js";
export { LabError, type LabErrorCode } from "./root/lab-error.js";
export { slowness } from "./slowness.js";
export type {
  LabChannel,
  LabHost,
  LabLink,
  LabSegment,
  LabSpecification,
  LabSwitchPort,
  NamespaceHost,
  SystemdHost,
} from "./specification.js";
export { labStateFolder } from "./state-folder.js";
