/**
 * Everything reported about a change besides its proof: checks of the target, and caveats.
 *
 * For: everything under the headline of a plan or a refusal.
 * Not for: the proof itself, the trial of advice (`plan/safety`), or firewall rules (`edit/firewall`).
 * Law: what the proof does not cover is named.
 *
 * Folders:
 * - `advice`: checks the target, and says what to do about a refusal.
 * - `caveats`: what the verdict does not cover.
 * - `gaps`: the open connections and traffic that a plan's steps break.
 * - `gates`: the traffic that invariants exempt from the gates.
 * - `changed-lines`: compares files statement by statement, and asks the readers which changes the model covers.
 * - `k3s`: the k3s settings that block a plan: unread, changed, or naming a removed address.
 * - `hosts`: checks added and removed hosts, for which there are no steps.
 * - `down`: whether a change can do without the hosts that are down, and how they fare when they return.
 * - `quorums`: when corosync and Ceph move, and whether Proxmox HA must stop.
 * - `reloads`: the lines of config files that a reload would load although the plan does not state them.
 * - `cilium`: the manual steps from flannel to Cilium, for which there is no plan.
 */

export { type CheckedChange, checkChange } from "./advice/checked-change.js";
export { evaluateNetwork } from "./advice/evaluate-network.js";
export { type Freeing, findFreeingInvariants } from "./advice/exempt-flows.js";
export { findRewiredSwitch } from "./advice/open-vswitch.js";
export { refuseOwnedRoutes } from "./advice/owned-routes.js";
export {
  findEndedForwarding,
  findLostPodNetwork,
  findNewWireguard,
  findUnfilteredPods,
  findUnmodelledBackend,
} from "./advice/pod-network.js";
export { describeShrunkTunnel, describeSplitNodes } from "./advice/pod-tunnel.js";
export { findUnownedHops, refuseUnownedHops } from "./advice/unowned-hops.js";
export { findBusyboxHosts } from "./caveats/busybox-hosts.js";
export { isOpen } from "./caveats/caveat.js";
export { findEndedLeases, findOtherClients } from "./caveats/dhcp-clients.js";
export {
  compareEnds,
  findReplayedCaveats,
  findRollbackCaveats,
  findStepCaveats,
  findUnknownRules,
} from "./caveats/find-caveats.js";
export { findChangedSettings } from "./caveats/k3s-differences.js";
export { findUncovered } from "./caveats/k3s-settings.js";
export { assumeMeasured, findMeasuredCaveats } from "./caveats/measured-caveats.js";
export { findKeptPodMtus } from "./caveats/mtus.js";
export { findNeededInputs, findNotReadCaveats, refuseNotRead } from "./caveats/not-read.js";
export { findEditedPodNetworks } from "./caveats/pod-network-needs.js";
export { findRestarted } from "./caveats/restarts.js";
export { type AccountedLines, accountForLines } from "./changed-lines/account-for-lines.js";
export { type ChangedLine, describeLine } from "./changed-lines/changed-line.js";
export { findDnsCaveats, stopAtLines } from "./changed-lines/evaluate-lines.js";
export { findTunedHosts } from "./changed-lines/stated-sysctls.js";
export { findUnreadFiles, listUnreadPaths } from "./changed-lines/unread-files.js";
export { findDnsmasqCaveats } from "./changed-lines/unwritten-lines.js";
export { guideToCilium } from "./cilium/guide.js";
export type { Guide } from "./cilium/guide-steps.js";
export { findQuorumNeed, findRouteNeed, type Voters } from "./down/find-need.js";
export { foreseeReturn } from "./down/foresee-return.js";
export {
  describeTouched,
  listWholeVoters,
  nameDownMembers,
  refuseForDownHosts,
  votersOf,
} from "./down/review-down.js";
export { findGaps, joinGaps } from "./gaps/find-gaps.js";
export { findGuardedGaps } from "./gaps/guarded-gaps.js";
export { findRespeltGaps } from "./gaps/netifd-gaps.js";
export type { PlannedSteps } from "./gaps/planned-steps.js";
export { describePodCut } from "./gaps/pod-network-gaps.js";
export { findSpeakerGaps } from "./gaps/speaker-gaps.js";
export { type FindStated, mayStop, readInvariants } from "./gates/intent.js";
export { checkHosts, type EvaluatedHosts, evaluateHosts, refuseMix } from "./hosts/evaluate-hosts.js";
export { joinUrlOf, leadsTo } from "./hosts/join-url.js";
export { findUnknownMac } from "./hosts/unknown-mac.js";
export { findUnlistedGuests } from "./hosts/unlisted-guests.js";
export { findFixedNetworks } from "./k3s/cluster-networks.js";
export { findClosedNodePorts, findK3sDoubts, findStaleAddresses, findUnreadK3s } from "./k3s/evaluate-k3s.js";
export { aimQuorum } from "./quorums/aim-quorum.js";
export { findSpareRings, findTouchedLinks, type QuorumWork } from "./quorums/exposure.js";
export { explainQuorumGap, findQuorumObstacle } from "./quorums/find-obstacles.js";
export { reviewQuorums } from "./quorums/review-quorums.js";
export { findBootRace } from "./reloads/boot-races.js";
export { listReloadedHosts, reviewReloads } from "./reloads/unloaded-lines.js";
