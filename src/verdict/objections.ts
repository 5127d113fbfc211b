import { causesFirst } from "#checks/index.js";
import { refuseHarm } from "#edit/harm/index.js";
import { stopAtSources } from "#edit/owners/index.js";
import { findLostTunnelPeer, refuseLosses } from "#plan/differential/index.js";
import { findSilencedPool, findStrandedService } from "#plan/guarded/index.js";
import { type RefusedOutcome, refused, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import {
  describeShrunkTunnel,
  describeSplitNodes,
  findBootRace,
  findEndedLeases,
  findK3sDoubts,
  findK3sRefusal,
  findLostPodNetwork,
  findNewWireguard,
  findRewiredSwitch,
  findUnknownMac,
  findUnlistedGuests,
  findUnmodelledBackend,
  isOpen,
  refuseForDownHosts,
  refuseOwnedRoutes,
  refuseUnownedHops,
  stopAtLines,
} from "#plan/review/index.js";
import { withTriedAdvice } from "#plan/safety/index.js";
import { findMissedFiles } from "./loose-files.js";
import type { Objection } from "./objection.js";
import { hasFile } from "./request.js";
import type { CheckedEnds, OrderedChange, ReviewedChange } from "./stages.js";

/** Objections to the two states, before any order is searched. The first one decides. */
export const TO_TARGET: readonly Objection<CheckedEnds>[] = [
  {
    name: "down-hosts",
    leadsTo: "refused",
    find: ({ request, before, after }) =>
      refuseForDownHosts(before, after, [...findMissedFiles(request, before).keys()]),
  },
  { name: "new-errors", leadsTo: "refused", isCheck: true, find: findNewErrors },
  {
    name: "lost-pod-network",
    leadsTo: "refused",
    isCheck: true,
    find: ({ before, after }) => refuseIf(findLostPodNetwork(before, after)),
  },
  {
    name: "k3s-cannot-run",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseIf(findK3sRefusal(ends)),
  },
  {
    name: "stranded-service",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseIf(findStrandedService(ends)),
  },
  {
    name: "silenced-pool",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseIf(findSilencedPool(ends)),
  },
  {
    name: "harmed-programs",
    leadsTo: "refused",
    isCheck: true,
    find: (ends) => refuseHarm(ends, ends.request.ports.openScans),
  },
  { name: "wireguard-backend", leadsTo: "unknown", find: findWireguardBackend },
  {
    name: "other-backend",
    leadsTo: "refused",
    find: ({ before, after }) => refuseIf(findUnmodelledBackend(before, after)),
  },
  {
    name: "unlisted-guests",
    leadsTo: "unknown",
    find: ({ before, after }) => findUnlistedGuests(before, after),
  },
  { name: "unknown-mac", leadsTo: "unknown", find: ({ before, after }) => findUnknownMac(before, after) },
];

/** Objections to what the search has found. */
export const TO_ORDER: readonly Objection<OrderedChange>[] = [
  {
    name: "unowned-hops",
    leadsTo: "refused",
    find: ({ outcome, checked }) => refuseUnownedHops(outcome, checked),
  },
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

/** Objections to what the proved steps leave undone. */
export const TO_REST: readonly Objection<ReviewedChange>[] = [
  {
    name: "ended-leases",
    leadsTo: "guardable",
    find: ({ outcome, given }) => findEndedLeases(outcome, given),
  },
  {
    name: "k3s-settings",
    leadsTo: "guardable",
    find: ({ outcome, given, request }) => findK3sDoubts(outcome, given, request.overridesChecks === true),
  },
  { name: "only-settings", leadsTo: "guardable", find: findOnlySettings },
  {
    name: "harmful-rules",
    leadsTo: "refused",
    find: ({ outcome, rules }) =>
      hasFile(outcome) && rules.outcome.kind === "refused" ? rules.outcome : null,
  },
  {
    name: "rules-cut-traffic",
    leadsTo: "refused",
    isCheck: true,
    find: ({ underNewRules }) => underNewRules && refuseLosses(underNewRules.losses),
  },
  {
    name: "changed-rules",
    leadsTo: "guardable",
    find: ({ outcome, rules }) =>
      hasFile(outcome) && rules.outcome.kind === "unknown" ? rules.outcome : null,
  },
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

function findNewErrors({
  request,
  checked: { newErrors },
  before,
  after,
}: CheckedEnds): RefusedOutcome | null {
  if (newErrors.length === 0) return null;
  const why = `The change would introduce errors.${describeShrunkTunnel(newErrors, before, after)}${describeSplitNodes(newErrors, after)}`;
  return {
    ...refused(why),
    findings: withTriedAdvice(causesFirst(newErrors), {
      now: before,
      target: after,
      openScans: request.ports.openScans,
    }),
  };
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
