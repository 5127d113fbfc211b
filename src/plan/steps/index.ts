/**
 * The steps of a plan as actions, and their wording.
 *
 * For: whether a shell, `apply` or the operator carries an operation out, in which order, and the line that shows it.
 * Not for: finding operations (`plan/search`), or the syntax of `ip` (`formats/iproute2`).
 * Law: text is made from an action, and never read back.
 */

export {
  type Action,
  actionsOf,
  holderOf,
  isNodeOperation,
  isRenewal,
  type NodeStart,
  shellAction,
} from "./action.js";
export { findBeyondBusybox, forBusybox } from "./busybox.js";
export { findReorderedLink, listDisturbed } from "./elected-addresses.js";
export { backendSetBy, isOnlyFlannel, restartsFlannelPod } from "./flannel-pod.js";
export { findUnknownValue, withoutPlaceholders } from "./placeholder-values.js";
export { findPodResize, podMtuSetBy } from "./pod-resize.js";
export { holderFile } from "./render-holder.js";
export { renderQuorumPhase, renderQuorumSteps } from "./render-quorum.js";
export {
  instructionOf,
  manualLine,
  renderAction,
  renderLine,
  renderSteps,
  withoutComment,
} from "./render-step.js";
export {
  drivenUnitOf,
  findSecondRestart,
  findStartMtus,
  findSystemPart,
  inRunOrder,
  isOfNode,
  lastRestartOf,
  laysPodNetwork,
  movesNode,
  needsNoFiles,
} from "./restarts.js";
export {
  describeSwitchPorts,
  describeSwitchStep,
  isDuringTurn,
  listTrialAddresses,
  listUntestedPorts,
  SWITCH_NEEDS,
  type SwitchPort,
  type SwitchStep,
  type TrialProbe,
  wordSwitchStep,
} from "./switch-step.js";
