/**
 * What is said of a change beside its proof: checks of the target, tried advice, and caveats.
 *
 * For: all that stands under the headline of a plan or of a refusal.
 * Not for: the proof itself, or firewall rules (`edit/firewall`).
 * Law: advice is given only after check and plan have let it pass.
 *
 * Folders:
 * - `advice`: tries each suggested way out before it is printed.
 * - `caveats`: what the verdict does not cover.
 * - `gaps`: the open connections and traffic that the steps of a plan break.
 * - `changed-lines`: compares files statement by statement, and asks the readers which changes the model holds.
 * - `k3s`: the settings of k3s that stop a plan: unread, changed, or naming a removed address.
 * - `hosts`: judges hosts that come or go, for which there are no steps.
 * - `cilium`: the steps of a person from flannel to Cilium, for which there is no plan.
 */

export { type CheckedChange, checkChange } from "./advice/checked-change.js";
export { type Freeing, findFreeingInvariants } from "./advice/free-flows.js";
export { judgeNetwork } from "./advice/judge-network.js";
export { findRewiredSwitch } from "./advice/open-vswitch.js";
export { refuseOwnedRoutes } from "./advice/owned-routes.js";
export { findLostPodNetwork, findUnmodelledBackend } from "./advice/pod-network.js";
export { describeShrunkTunnel } from "./advice/pod-tunnel.js";
export { withTriedAdvice } from "./advice/print-advice.js";
export type { AdviceTrial } from "./advice/try-advice.js";
export { findUnownedHops, refuseUnownedHops } from "./advice/unowned-hops.js";
export { isOpen } from "./caveats/caveat.js";
export {
  compareEnds,
  findReplayedCaveats,
  findStepCaveats,
  findUnknownRules,
} from "./caveats/find-caveats.js";
export { assumeMeasured, findMeasuredCaveats } from "./caveats/measured-caveats.js";
export { findNewPodMtus } from "./caveats/mtus.js";
export { accountForLines } from "./changed-lines/account-for-lines.js";
export { type ChangedLine, describeLine } from "./changed-lines/changed-line.js";
export { findDnsCaveats, stopAtLines } from "./changed-lines/judge-lines.js";
export { findUnreadFiles } from "./changed-lines/unread-files.js";
export { guideToCilium } from "./cilium/guide.js";
export type { Guide } from "./cilium/guide-steps.js";
export { findGaps, joinGaps } from "./gaps/find-gaps.js";
export type { PlannedSteps } from "./gaps/planned-steps.js";
export { judgeHosts } from "./hosts/judge-hosts.js";
export { findUnknownMac } from "./hosts/unknown-mac.js";
export { findUnlistedGuests } from "./hosts/unlisted-guests.js";
export { admitK3sDoubts, findK3sRefusal } from "./k3s/judge-k3s.js";
