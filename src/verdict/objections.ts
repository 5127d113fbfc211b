import { causesFirst } from "#checks/index.js";
import { withCopiedRules } from "#edit/firewall/index.js";
import { HARMED_PROGRAMS, refuseHarm } from "#edit/harm/index.js";
import { refuseUndoneAddresses } from "#edit/owners/index.js";
import { refuseUnknownNeighbours } from "#edit/pins/index.js";
import { DRIFT } from "#model/index.js";
import { NOT_READ } from "#model/inputs/index.js";
import { findLostTunnelPeer, refuseTakenAddresses } from "#plan/differential/index.js";
import { findSilencedPools, findStrandedServices } from "#plan/guarded/index.js";
import {
  type NetworkEnds,
  type RefusedOutcome,
  refused,
  type UnknownOutcome,
  unproved,
} from "#plan/planner/index.js";
import {
  describeShrunkTunnel,
  describeSplitNodes,
  explainQuorumGap,
  findBootRace,
  findClosedNodePorts,
  findEndedForwarding,
  findFixedNetworks,
  findLostPodNetwork,
  findNewWireguard,
  findQuorumObstacle,
  findRewiredSwitch,
  findStaleAddresses,
  findUnfilteredPods,
  findUnknownMac,
  findUnlistedGuests,
  findUnmodelledBackend,
  refuseForDownHosts,
  refuseNotRead,
  refuseOwnedRoutes,
  refuseUnownedHops,
} from "#plan/review/index.js";
import { refuseLostModules, refuseOtherNaming } from "./boot-harms.js";
import { findMissedFiles } from "./loose-files.js";
import { refuseMissedNodes } from "./missed-nodes.js";
import type { ObjectionRow } from "./objection.js";
import { doubtLostNames, refuseLiveRenames, refuseLostNames, refuseMixedRenames } from "./renamed-nics.js";
import { hasFile } from "./request.js";
import type { CheckedEnds, OrderedChange } from "./stages.js";
import { refuseUndoneCommits, refuseUnreadHistory } from "./undone-commits.js";
import { refuseUndoneDrift } from "./undone-drift.js";

/**
 * The errors that the checks find in the target, and not in the start.
 *
 * @accept `CHECK:HOST`: The change introduces an error that [this check](checks.md) finds, as in `vip-taken:lb`.
 */
export const NEW_ERRORS: ObjectionRow<CheckedEnds> = {
  name: "new-errors",
  leadsTo: "refused",
  isCheck: true,
  find: findNewErrors,
};

/** Objections to what the target does to the pods of a running cluster. */
export const TO_PODS: readonly ObjectionRow<NetworkEnds>[] = [
  /** @accept `lost-pod-network:CLUSTER`: The pod CIDR moves or shrinks. */
  {
    name: "lost-pod-network",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findLostPodNetwork(before, after),
  },
  /** @accept `ended-forwarding:HOST`: A node turns IP forwarding off. */
  {
    name: "ended-forwarding",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findEndedForwarding(before, after),
  },
  /** @accept `bridged-pods:HOST`: A node with pods on a bridge turns `bridge-nf-call-iptables` off. */
  {
    name: "bridged-pods",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findUnfilteredPods(before, after),
  },
];

/** Objections to the two states. While one of them stands, no order is searched. */
export const TO_TARGET: readonly ObjectionRow<CheckedEnds>[] = [
  /** @objection `down-hosts`: Hosts are down. Bring them back, or [leave them out](plan.md#hosts-down). */
  {
    name: "down-hosts",
    leadsTo: "refused",
    find: (change) => refuseForDownHosts(change, [...findMissedFiles(change.request, change).keys()]),
  },
  /** @accept `missed-node:NODE`: A group of hosts changes without a node that has joined it. */
  { name: "missed-node", leadsTo: "refused", isCheck: true, find: refuseMissedNodes },
  /** @accept `drift:HOST:PATH`: The change undoes [an edit on the host](team.md#drift). `pointsman sync` keeps it. */
  { name: DRIFT, leadsTo: "refused", isCheck: true, find: refuseUndoneDrift },
  /** @accept `undone-commit:COMMIT`: The change undoes a commit that your branch lacks. Rebase instead. */
  { name: "undone-commit", leadsTo: "refused", isCheck: true, find: refuseUndoneCommits },
  /** @accept `lost-nic-name:HOST:NIC`: The next boot renames a NIC that a file still names. */
  {
    name: "lost-nic-name",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => [...refuseLostNames(ends), ...refuseOtherNaming(ends)],
  },
  /** @accept `lost-module:HOST:MODULE`: The next boot turns off a driver or IPv6, which the host needs. */
  { name: "lost-module", leadsTo: "refused", isCheck: true, find: refuseLostModules },
  /** @accept `undone-address:OWNER`: A node moves whose files [another program generates](plan.md#generated-files). */
  { name: "undone-address", leadsTo: "refused", isCheck: true, find: refuseUndoneAddresses },
  /** @objection `live-rename:HOST`: `set-name` renames a NIC in use. Use [`rename`](change-file.md#rename). */
  { name: "live-rename", leadsTo: "refused", find: refuseLiveRenames },
  /** @objection `mixed-rename`: A NIC is renamed along with other edits, or is not matched by its MAC address. */
  { name: "mixed-rename", leadsTo: "refused", find: refuseMixedRenames },
  NEW_ERRORS,
  /** @accept `address-in-use:ADDRESS`: A host takes an IPv4 address that an ARP cache shows in use. */
  { name: "address-in-use", leadsTo: "refused", isCheck: true, find: refuseTakenAddresses },
  ...TO_PODS,
  /** @objection `lost-quorum`: [Corosync or Ceph](cluster.md#quorums) loses its quorum. Move it as the message says. */
  {
    name: "lost-quorum",
    leadsTo: "refused",
    find: ({ quorums, before, after }) =>
      refuseIf(findQuorumObstacle(quorums, { before: before.snapshot, after: after.snapshot })),
  },
  /** @accept `k3s-fixed-network:CLUSTER:SETTING`: A network changes that is fixed once k3s runs. */
  { name: "k3s-fixed-network", leadsTo: "refused", isCheck: true, find: findFixedNetworks },
  /** @accept `k3s-stale-address:HOST:SETTING`: An address is removed that a setting of k3s uses. */
  { name: "k3s-stale-address", leadsTo: "refused", isCheck: true, find: findStaleAddresses },
  /** @accept `k3s-node-ports:HOST`: The node loses its last address in `nodeport-addresses`. */
  { name: "k3s-node-ports", leadsTo: "refused", isCheck: true, find: findClosedNodePorts },
  /** @accept `stranded-service:SERVICE`: A Service is left without an address. */
  { name: "stranded-service", leadsTo: "refused", isCheck: true, find: findStrandedServices },
  /** @accept `silenced-pool:POOL`: An address pool is no longer announced. */
  { name: "silenced-pool", leadsTo: "refused", isCheck: true, find: findSilencedPools },
  /** @accept `bgp-neighbour:ROUTER`: The router accepts no BGP session from a node's new address. */
  {
    name: "bgp-neighbour",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseUnknownNeighbours(ends, ends.request.ports.openScans),
  },
  /** @accept `harmed-programs:HOST`: An interface moves that a firewall, keepalived, kube-vip or node ports use. */
  {
    name: HARMED_PROGRAMS,
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseHarm(ends, ends.request.ports.openScans),
  },
  /** @accept `not-read:INPUT:SUBJECT`: The change depends on [an input that was not read](verdicts.md#not-read). */
  {
    name: NOT_READ,
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => [...refuseNotRead(withCopiedRules(ends)), ...refuseUnreadHistory(ends)],
  },
  /** @objection `wireguard-backend`: flannel's WireGuard backend is not modelled. Pass `--guarded`. */
  { name: "wireguard-backend", leadsTo: "unknown", find: findWireguardBackend },
  /** @objection `other-backend`: This change of flannel's backend is not supported. Make it by hand. */
  {
    name: "other-backend",
    leadsTo: "refused",
    // The row above is the one case of this that can be guarded.
    find: ({ before, after }) =>
      findNewWireguard(before, after) === null ? refuseIf(findUnmodelledBackend(before, after)) : null,
  },
  /**
   * @objection `unlisted-guests`: A hypervisor's bridge is deleted, and its guests are unknown. Plan from a snapshot.
   */
  {
    name: "unlisted-guests",
    leadsTo: "unknown",
    escapesGates: true,
    find: ({ before, after }) => findUnlistedGuests(before, after),
  },
  /** @objection `unknown-nic`: A file may rename a NIC. Match the NIC by its MAC address, and list that in `macs`. */
  { name: "unknown-nic", leadsTo: "unknown", find: doubtLostNames },
  /** @objection `unknown-mac`: A MAC address changes, and the NIC's own is unknown. List it in `macs`. */
  { name: "unknown-mac", leadsTo: "unknown", find: ({ before, after }) => findUnknownMac(before, after) },
];

/** Objections to what the search has found. */
export const TO_ORDER: readonly ObjectionRow<OrderedChange>[] = [
  /**
   * @objection `unowned-hops`: No known host has a new next hop. Correct it, or list it in
   * [`routers`](change-file.md#routers).
   */
  {
    name: "unowned-hops",
    leadsTo: "refused",
    find: ({ outcome, checked }) => refuseUnownedHops(outcome, checked),
  },
  { name: "lost-quorum", leadsTo: "refused", find: blameQuorum },
  /** @objection `owned-routes`: A changed route belongs to the CNI, a VPN or a routing daemon. Change it by hand. */
  {
    name: "owned-routes",
    leadsTo: "refused",
    find: ({ outcome, before, after }) => refuseOwnedRoutes(outcome, before, after),
  },
  /** @objection `open-vswitch`: Interfaces or VLANs change on a host with Open vSwitch, which is not modelled. */
  {
    name: "open-vswitch",
    leadsTo: "unknown",
    find: ({ before, after }) => doubtIf(findRewiredSwitch(before, after)),
  },
  /** @objection `lost-tunnel-peer`: A VXLAN tunnel no longer reaches one of its peers. */
  {
    name: "lost-tunnel-peer",
    leadsTo: "unknown",
    find: (change) => (hasFile(change.outcome) ? findLostTunnelPeer(change) : null),
  },
  /** @objection `boot-order`: Either of two routes or rules may win at boot. Give each its own metric or priority. */
  {
    name: "boot-order",
    leadsTo: "unknown",
    find: ({ outcome, before, after }) => (hasFile(outcome) ? doubtIf(findBootRace(before, after)) : null),
  },
];

function refuseIf(why: string | null): RefusedOutcome | null {
  return why === null ? null : refused(why);
}

function doubtIf(why: string | null): UnknownOutcome | null {
  return why === null ? null : unproved(why);
}

function findNewErrors({ checked: { newErrors }, before, after }: CheckedEnds): RefusedOutcome | null {
  if (newErrors.length === 0) return null;
  const why = `The change would introduce errors.${describeShrunkTunnel(newErrors, before, after)}${describeSplitNodes(newErrors, after)}`;
  return { ...refused(why), findings: causesFirst(newErrors) };
}

function blameQuorum({ outcome, quorums, before, after }: OrderedChange): RefusedOutcome | null {
  if (outcome.kind !== "gave-up" && outcome.kind !== "impossible") return null;
  return refuseIf(explainQuorumGap(quorums, { before: before.snapshot, after: after.snapshot }));
}

function findWireguardBackend({ before, after }: CheckedEnds): UnknownOutcome | null {
  return findNewWireguard(before, after) === null
    ? null
    : unproved("flannel's WireGuard backend is not modelled.");
}
