import { stopAtSources } from "#edit/owners/index.js";
import { CLOSED_PORT } from "#model/nodes/index.js";
import { refuseLosses, refuseMutual } from "#plan/differential/index.js";
import { type UnknownOutcome, unproved } from "#plan/planner/index.js";
import { findEndedLeases, findK3sDoubts, findUnreadK3s, isOpen, stopAtLines } from "#plan/review/index.js";
import { DROPPED_FLOWS } from "#plan/uses/index.js";
import { refuseLostLogins } from "./new-rules.js";
import type { ObjectionRow } from "./objection.js";
import { doubtFollowedRenames } from "./renamed-nics.js";
import { hasFile } from "./request.js";
import type { ReviewedChange, SearchedChange } from "./stages.js";

/** Objections to what the firewall rules do, now or once they are loaded. */
export const TO_RULES: readonly ObjectionRow<SearchedChange & Pick<ReviewedChange, "rules">>[] = [
  /** @accept `emptied-firewalld:HOST`: All files of a firewalld that keeps running are removed. */
  {
    name: "emptied-firewalld",
    leadsTo: "refused",
    isCheck: true,
    find: ({ rules }) => rules.emptiedFirewalld,
  },
  /** @accept `closed-port:NODE:PORT`: A port that the cluster needs is closed, as in `closed-port:s1:tcp-6443`. */
  { name: CLOSED_PORT, leadsTo: "refused", isCheck: true, find: ({ rules }) => rules.closedPorts },
  /** @accept `vrrp-blocked:HOST`: A firewall drops the VRRP packets of a virtual IP. */
  { name: "silenced-vrrp", leadsTo: "refused", isCheck: true, find: ({ rules }) => rules.silencedVrrp },
  {
    name: "lost-quorum",
    leadsTo: "refused",
    find: ({ underNewRules }) => underNewRules && refuseMutual("quorum", underNewRules),
  },
  /** @accept `dropped-flows:ADDRESS`: A firewall drops pings to that address. */
  {
    name: DROPPED_FLOWS,
    leadsTo: "refused",
    isCheck: true,
    find: ({ underNewRules }) => underNewRules && refuseMutual("ping", underNewRules),
  },
  /** @accept `lost-ssh:ADDRESS`: A firewall drops SSH to that address. */
  { name: "lost-ssh", leadsTo: "refused", isCheck: true, find: refuseLostLogins },
];

/** Objections to what the proved steps leave undone. */
export const TO_REST: readonly ObjectionRow<ReviewedChange>[] = [
  /** @objection `ended-leases`: A host turns DHCP off. Pass `--guarded`. */
  {
    name: "ended-leases",
    leadsTo: "guardable",
    find: ({ outcome, given }) => findEndedLeases(outcome, given),
  },
  /** @objection `k3s-unread`: The change depends on settings of k3s that were not read. */
  { name: "k3s-unread", leadsTo: "guardable", find: ({ outcome, given }) => findUnreadK3s(outcome, given) },
  /** @accept `k3s-settings:SETTING`: A setting of k3s changes that is not modelled. */
  {
    name: "k3s-settings",
    leadsTo: "guardable",
    isCheck: true,
    find: ({ outcome, given }) => findK3sDoubts(outcome, given),
  },
  /** @objection `name-at-boot`: A NIC gets a new name, which only a boot can test. Pass `--guarded`. */
  { name: "name-at-boot", leadsTo: "guardable", find: doubtFollowedRenames },
  /** @objection `only-settings`: Only settings change that need a restart or are not modelled. Pass `--guarded`. */
  { name: "only-settings", leadsTo: "guardable", find: findOnlySettings },
  ...TO_RULES,
  {
    name: "rules-cut-traffic",
    leadsTo: "refused",
    isCheck: true,
    find: ({ underNewRules }) => underNewRules && refuseLosses(underNewRules.losses),
  },
  /** @objection `changed-rules`: Firewall rules change. Pass `--guarded`. */
  { name: "changed-rules", leadsTo: "guardable", find: ({ rules }) => rules.unloaded },
  /** @objection `unmodelled-lines`: Lines change whose effect is not modelled. Pass `--guarded`. */
  {
    name: "unmodelled-lines",
    leadsTo: "guardable",
    find: ({ outcome, lines }) => stopAtLines(outcome, lines),
  },
  /** @accept `unrendered-sources:FILE`: A [source of generated files](plan.md#generated-files) changes without them. */
  {
    name: "unrendered-sources",
    leadsTo: "guardable",
    isCheck: true,
    find: (change) => (hasFile(change.outcome) ? stopAtSources(change) : null),
  },
];

/** Two sides with the same network may still differ in settings whose effect is unknown. Then "nothing to do" cannot be claimed. */
function findOnlySettings({ outcome, differences }: ReviewedChange): UnknownOutcome | null {
  if (outcome.kind !== "nothing-to-do" || !differences.some(isOpen)) return null;
  return unproved(
    "The network stays the same, but some changed settings need a restart or are not modelled.",
  );
}
