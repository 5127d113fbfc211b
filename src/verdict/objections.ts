import { causesFirst } from "#checks/index.js";
import { withCopiedRules } from "#edit/firewall/index.js";
import { HARMED_PROGRAMS, refuseHarm } from "#edit/harm/index.js";
import { refuseUndoneAddresses, stopAtSources } from "#edit/owners/index.js";
import { refuseUnknownNeighbours } from "#edit/pins/index.js";
import { DRIFT } from "#model/index.js";
import { NOT_READ } from "#model/inputs/index.js";
import { CLOSED_PORT } from "#model/nodes/index.js";
import {
  findLostTunnelPeer,
  refuseLosses,
  refuseMutual,
  refuseTakenAddresses,
} from "#plan/differential/index.js";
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
  findEndedLeases,
  findFixedNetworks,
  findK3sDoubts,
  findLostPodNetwork,
  findNewWireguard,
  findQuorumObstacle,
  findRewiredSwitch,
  findStaleAddresses,
  findUnfilteredPods,
  findUnknownMac,
  findUnlistedGuests,
  findUnmodelledBackend,
  findUnreadK3s,
  isOpen,
  refuseForDownHosts,
  refuseNotRead,
  refuseOwnedRoutes,
  refuseUnownedHops,
  stopAtLines,
} from "#plan/review/index.js";
import { DROPPED_FLOWS } from "#plan/uses/index.js";
import { refuseLostModules, refuseOtherNaming } from "./boot-harms.js";
import { findMissedFiles } from "./loose-files.js";
import { refuseMissedNodes } from "./missed-nodes.js";
import { refuseLostLogins } from "./new-rules.js";
import type { ObjectionRow } from "./objection.js";
import {
  doubtFollowedRenames,
  doubtLostNames,
  refuseLiveRenames,
  refuseLostNames,
  refuseMixedRenames,
} from "./renamed-nics.js";
import { hasFile } from "./request.js";
import type { CheckedEnds, OrderedChange, ReviewedChange, SearchedChange } from "./stages.js";
import { refuseUndoneCommits, refuseUnreadHistory } from "./undone-commits.js";
import { refuseUndoneDrift } from "./undone-drift.js";

/** The errors that the checks find in the target, and not in the start. */
export const NEW_ERRORS: ObjectionRow<CheckedEnds> = {
  name: "new-errors",
  leadsTo: "refused",
  isCheck: true,
  find: findNewErrors,
};

/** Objections to what the target does to the pods of a running cluster. */
export const TO_PODS: readonly ObjectionRow<NetworkEnds>[] = [
  {
    name: "lost-pod-network",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findLostPodNetwork(before, after),
  },
  {
    name: "ended-forwarding",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findEndedForwarding(before, after),
  },
  {
    name: "bridged-pods",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => findUnfilteredPods(before, after),
  },
];

/** Objections to the two states. While one of them stands, no order is searched. */
export const TO_TARGET: readonly ObjectionRow<CheckedEnds>[] = [
  {
    name: "down-hosts",
    leadsTo: "refused",
    find: (change) => refuseForDownHosts(change, [...findMissedFiles(change.request, change).keys()]),
  },
  { name: "missed-node", leadsTo: "refused", isCheck: true, find: refuseMissedNodes },
  { name: DRIFT, leadsTo: "refused", isCheck: true, find: refuseUndoneDrift },
  { name: "undone-commit", leadsTo: "refused", isCheck: true, find: refuseUndoneCommits },
  {
    name: "lost-nic-name",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => [...refuseLostNames(ends), ...refuseOtherNaming(ends)],
  },
  { name: "lost-module", leadsTo: "refused", isCheck: true, find: refuseLostModules },
  { name: "undone-address", leadsTo: "refused", isCheck: true, find: refuseUndoneAddresses },
  { name: "live-rename", leadsTo: "refused", find: refuseLiveRenames },
  { name: "mixed-rename", leadsTo: "refused", find: refuseMixedRenames },
  NEW_ERRORS,
  { name: "address-in-use", leadsTo: "refused", isCheck: true, find: refuseTakenAddresses },
  ...TO_PODS,
  {
    name: "lost-quorum",
    leadsTo: "refused",
    find: ({ quorums, before, after }) =>
      refuseIf(findQuorumObstacle(quorums, { before: before.snapshot, after: after.snapshot })),
  },
  { name: "k3s-fixed-network", leadsTo: "refused", isCheck: true, find: findFixedNetworks },
  { name: "k3s-stale-address", leadsTo: "refused", isCheck: true, find: findStaleAddresses },
  { name: "k3s-node-ports", leadsTo: "refused", isCheck: true, find: findClosedNodePorts },
  { name: "stranded-service", leadsTo: "refused", isCheck: true, find: findStrandedServices },
  { name: "silenced-pool", leadsTo: "refused", isCheck: true, find: findSilencedPools },
  {
    name: "bgp-neighbour",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseUnknownNeighbours(ends, ends.request.ports.openScans),
  },
  {
    name: HARMED_PROGRAMS,
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseHarm(ends, ends.request.ports.openScans),
  },
  {
    name: NOT_READ,
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => [...refuseNotRead(withCopiedRules(ends)), ...refuseUnreadHistory(ends)],
  },
  { name: "wireguard-backend", leadsTo: "unknown", find: findWireguardBackend },
  {
    name: "other-backend",
    leadsTo: "refused",
    // The row above is the one case of this that can be guarded.
    find: ({ before, after }) =>
      findNewWireguard(before, after) === null ? refuseIf(findUnmodelledBackend(before, after)) : null,
  },
  {
    name: "unlisted-guests",
    leadsTo: "unknown",
    find: ({ before, after }) => findUnlistedGuests(before, after),
  },
  { name: "unknown-nic", leadsTo: "unknown", find: doubtLostNames },
  { name: "unknown-mac", leadsTo: "unknown", find: ({ before, after }) => findUnknownMac(before, after) },
];

/** Objections to what the search has found. */
export const TO_ORDER: readonly ObjectionRow<OrderedChange>[] = [
  {
    name: "unowned-hops",
    leadsTo: "refused",
    find: ({ outcome, checked }) => refuseUnownedHops(outcome, checked),
  },
  { name: "lost-quorum", leadsTo: "refused", find: blameQuorum },
  {
    name: "owned-routes",
    leadsTo: "refused",
    find: ({ outcome, before, after }) => refuseOwnedRoutes(outcome, before, after),
  },
  {
    name: "open-vswitch",
    leadsTo: "unknown",
    find: ({ before, after }) => doubtIf(findRewiredSwitch(before, after)),
  },
  {
    name: "lost-tunnel-peer",
    leadsTo: "unknown",
    find: (change) => (hasFile(change.outcome) ? findLostTunnelPeer(change) : null),
  },
  {
    name: "boot-order",
    leadsTo: "unknown",
    find: ({ outcome, before, after }) => (hasFile(outcome) ? doubtIf(findBootRace(before, after)) : null),
  },
];

/** Objections to what the firewall rules do, now or once they are loaded. */
export const TO_RULES: readonly ObjectionRow<SearchedChange & Pick<ReviewedChange, "rules">>[] = [
  {
    name: "emptied-firewalld",
    leadsTo: "refused",
    isCheck: true,
    find: ({ rules }) => rules.emptiedFirewalld,
  },
  { name: CLOSED_PORT, leadsTo: "refused", isCheck: true, find: ({ rules }) => rules.closedPorts },
  { name: "silenced-vrrp", leadsTo: "refused", isCheck: true, find: ({ rules }) => rules.silencedVrrp },
  {
    name: "lost-quorum",
    leadsTo: "refused",
    find: ({ underNewRules }) => underNewRules && refuseMutual("quorum", underNewRules),
  },
  {
    name: DROPPED_FLOWS,
    leadsTo: "refused",
    isCheck: true,
    find: ({ underNewRules }) => underNewRules && refuseMutual("ping", underNewRules),
  },
  { name: "lost-ssh", leadsTo: "refused", isCheck: true, find: refuseLostLogins },
];

/** Objections to what the proved steps leave undone. */
export const TO_REST: readonly ObjectionRow<ReviewedChange>[] = [
  {
    name: "ended-leases",
    leadsTo: "guardable",
    find: ({ outcome, given }) => findEndedLeases(outcome, given),
  },
  { name: "k3s-unread", leadsTo: "guardable", find: ({ outcome, given }) => findUnreadK3s(outcome, given) },
  {
    name: "k3s-settings",
    leadsTo: "guardable",
    isCheck: true,
    find: ({ outcome, given }) => findK3sDoubts(outcome, given),
  },
  { name: "name-at-boot", leadsTo: "guardable", find: doubtFollowedRenames },
  { name: "only-settings", leadsTo: "guardable", find: findOnlySettings },
  ...TO_RULES,
  {
    name: "rules-cut-traffic",
    leadsTo: "refused",
    isCheck: true,
    find: ({ underNewRules }) => underNewRules && refuseLosses(underNewRules.losses),
  },
  { name: "changed-rules", leadsTo: "guardable", find: ({ rules }) => rules.unloaded },
  {
    name: "unmodelled-lines",
    leadsTo: "guardable",
    find: ({ outcome, lines }) => stopAtLines(outcome, lines),
  },
  {
    name: "unrendered-sources",
    leadsTo: "guardable",
    isCheck: true,
    find: (change) => (hasFile(change.outcome) ? stopAtSources(change) : null),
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

/** Two sides with the same network may still differ in settings whose effect is unknown. Then "nothing to do" cannot be claimed. */
function findOnlySettings({ outcome, differences }: ReviewedChange): UnknownOutcome | null {
  if (outcome.kind !== "nothing-to-do" || !differences.some(isOpen)) return null;
  return unproved(
    "The network stays the same, but some changed settings need a restart or are not modelled.",
  );
}
