/**
 * A fleet's network: the result of a cold boot from its files, alone or joined with live state.
 *
 * For: platform defaults, devices, the pod network and firewalls, which no single file defines.
 * Not for: opening files (`workspace`), or what one file means (`formats`).
 * Law: anything assumed without support from a file is listed as an assumption.
 */

export { alignIpv6, withIpv6Habits } from "./align-ipv6.js";
export { assumeCables, cableSpareNics } from "./assume-cables.js";
export { assume } from "./assumptions.js";
export {
  type ChangeDetails,
  changeBetween,
  type DownHosts,
  type FirewallOpening,
  type NetworkEnds,
  NO_DETAILS,
  type OpenedChange,
} from "./change.js";
export { deriveSeeded, type SeededNetwork } from "./derive-seeded.js";
export { collectedWithout, findDownHosts, setHostsAside } from "./down-hosts.js";
export { tellEtcdMembers } from "./etcd-members.js";
export { deriveFirewalls } from "./firewalls.js";
export { followsFlannelPods, noteFlannelPods } from "./flannel-pods.js";
export { forgetLeaving } from "./forget-leaving.js";
export { joinLive } from "./join-live.js";
export { joinK3sEntries } from "./k3s-entries.js";
export { buildWires, type Hearer } from "./leases.js";
export { findEndedNames, findNameChange, isNamedByFile, type NameChange } from "./name-changes.js";
export {
  type LoadedFleet,
  type Network,
  networkOf,
  nodeAddressesIn,
  nodeAddressOf,
  nodeFamiliesOf,
  type PlaceSource,
  wholeNetwork,
  withOriginalColumns,
} from "./network.js";
export { noteElected } from "./note-elected.js";
export { noteMoves } from "./note-moves.js";
export { noteTunnels } from "./note-tunnels.js";
export { findOpenedFiles } from "./opened-files.js";
export { isHardware, operationsToReach } from "./operations-to-reach.js";
export { alignRouters, findOtherHosts, keepPodSlices, type OtherHosts } from "./other-hosts.js";
export { findFarAddresses } from "./outside-addresses.js";
export { backendOf } from "./overlay.js";
export { assignLeases } from "./pod-leases.js";
export { sharePodRoutes } from "./pod-routes.js";
export {
  type FileReader,
  filesOfEntry,
  readFirewalldOnce,
  readFormat,
  readHost,
  readHosts,
} from "./read-configurations.js";
export { recordingTree } from "./recording-tree.js";
export { findRenamedNics, type RenamedNic, withOldNames, wordOfLink } from "./renamed-nics.js";
export { servicesOf } from "./services.js";
export { shareNics } from "./share-nics.js";
export { type DerivedNetwork, deriveSnapshot } from "./snapshot.js";
export { findUnstatedExit, findUnstatedFlows } from "./unstated-flows.js";
export { clusterWithout, fleetWithout, snapshotWithout } from "./without-hosts.js";
export { withoutMovedVips } from "./without-moved-vips.js";
export { withoutUnstatedWay } from "./without-unstated-way.js";
