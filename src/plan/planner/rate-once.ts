import { isSameList } from "#model/index.js";
import { type ChangeToRate, type RatedChange, rateFlows } from "./rate-flows.js";

const lastRated = new WeakMap<
  ChangeToRate["changes"],
  { readonly made: readonly unknown[]; readonly rated: RatedChange }
>();

/** As `rateFlows`; the same value again for the same change, which the way back of a plan asks about after its search. */
export function rateOnce(change: ChangeToRate): RatedChange {
  const { before, after, target, clusters, operator = null, invariants, unlike, pods = "running" } = change;
  // A target says more than `after` only where it has a wiring of its own.
  const rewired = target?.segments === after.segments ? undefined : target;
  const ports = String([...(change.sshPorts ?? [])]);
  const made = [before, after, rewired, operator, ports, unlike, pods, ...clusters, null, ...invariants];
  const last = lastRated.get(change.changes);
  if (last !== undefined && isSameList(last.made, made)) return last.rated;
  const rated = rateFlows(change);
  lastRated.set(change.changes, { made, rated });
  return rated;
}
