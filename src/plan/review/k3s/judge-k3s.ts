import { type NetworkEnds, type PlanOutcome, unproved } from "#plan/planner/index.js";
import { findUnprovedSettings } from "../caveats/k3s-settings.js";
import { findRestarted } from "../caveats/restarts.js";
import { findFixedNetwork } from "./cluster-networks.js";
import { doubt } from "./messages.js";
import { findStaleAddresses } from "./stale-addresses.js";
import { findUnreadSettings, findUnstatedIpv6 } from "./unread-settings.js";

/** Why k3s cannot run with the target, whatever the order of the steps, or null. */
export function findK3sRefusal(ends: NetworkEnds): string | null {
  return findFixedNetwork(ends) ?? findStaleAddresses(ends);
}

/**
 * The outcome, unless the change depends on settings of k3s that were not read, or changes some whose effect is not modelled: then it is
 * unknown, and says which. Overriding the checks lets changed settings pass, as caveats.
 */
export function admitK3sDoubts(
  outcome: PlanOutcome,
  ends: NetworkEnds,
  overridesChecks: boolean,
): PlanOutcome {
  if (outcome.kind !== "proved" && outcome.kind !== "unknown") return outcome;
  const changes = outcome.kind === "proved" ? outcome.change.changes : [];
  const isAsked = outcome.kind === "proved" && !overridesChecks;
  const changed = isAsked ? findUnprovedSettings(ends, findRestarted(changes)) : [];
  const doubts = [
    ...findUnreadSettings(ends, changes),
    ...(isAsked ? findUnstatedIpv6(ends) : []),
    ...(changed.length === 0 ? [] : [doubt.changed(changed)]),
  ];
  if (doubts.length === 0) return outcome;
  const why = joinDoubts(doubts);
  return outcome.kind === "unknown" ? { ...outcome, why: `${why} ${outcome.why}` } : unproved(why);
}

/** The first reasons, and how many more there are. */
function joinDoubts([first = "", ...rest]: readonly string[]): string {
  const more = rest.length > 2 ? [`And ${rest.length - 2} more of this kind.`] : [];
  return [first, ...rest.slice(0, 2), ...more].join(" ");
}
