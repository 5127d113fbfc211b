import { cutoverOf, withCutover } from "#model/difference/index.js";
import type { Invariant, LinkName } from "#model/index.js";
import { findNativeUsers, findRetaggedPorts } from "#model/stack/index.js";
import { type HostChange, isWiringHost, type Strategy } from "#plan/search/index.js";
import { findForbiddenGap, refuseGap } from "./forbidden-gaps.js";
import { type NetworkChange, named, type PlanOutcome, refused } from "./plan-outcome.js";
import { findMovesToAnnounce } from "./switch/moved-addresses.js";

interface Wishes {
  readonly strategies: readonly Strategy[];
  readonly invariants: readonly Invariant[];
}

/**
 * Orders a change with a cutover on each host that it cuts off. If hosts cannot take turns, it is ordered as it is: a stopped cluster,
 * exempt flows or temporary settings may still allow it.
 *
 * @objection `native-vlan`: A host and its switch port cannot change the native VLAN together. Plan that change alone.
 */
export function takeTurns(
  change: NetworkChange,
  { strategies, invariants }: Wishes,
  order: (change: NetworkChange) => PlanOutcome,
): PlanOutcome {
  const retagged = findRetagged(change);
  const changes = withCutovers(change, retagged);
  const atSwitch = changes.filter((_, at) => retagged[at]?.length);
  const unfit = atSwitch.find((each) => cutoverOf(each) === null);
  if (unfit !== undefined)
    return named(
      "native-vlan",
      refused(
        `\`${unfit.host}\` and its switch port must change the tag of the native VLAN together, but its commands cannot run as one batch. Change the tag in a plan of its own, and leave out devices without a login.`,
      ),
    );
  if (!changes.some(cutoverOf)) return order(change);
  const inTurns = order({ ...change, changes });
  const forbidden = findForbiddenGap(inTurns, { ...change, changes }, invariants);
  // The search for temporary settings rarely avoids such a gap, and takes long, so it has to be asked for.
  if (forbidden !== null && strategies.length > 1) return refuseGap(forbidden, "search");
  if (inTurns.kind === "proved" || inTurns.kind === "refused" || atSwitch.length > 0) return inTurns;
  const plain = order(change);
  if (forbidden !== null && plain.kind === "gave-up") return refuseGap(forbidden, "searched");
  if (forbidden !== null || (plain.kind !== "impossible" && plain.kind !== "gave-up")) return plain;
  // The gap is allowed, so the obstacle is the one that the turns met.
  return inTurns.kind === "impossible" && plain.kind === "gave-up"
    ? { ...plain, tried: inTurns.tried }
    : inTurns;
}

/** The changes of all hosts, with a cutover on each one that they cut off. */
export function withCutovers(change: NetworkChange, retagged = findRetagged(change)): readonly HostChange[] {
  const moved = findMovesToAnnounce(change);
  return change.changes.map((each, at) =>
    isWiringHost(each.host) ? each : withCutover(each, [retagged[at] ?? [], moved[at] ?? []].flat()),
  );
}

/** For each host, the links that its switch port cuts off. */
function findRetagged({ changes, before }: NetworkChange): readonly (readonly LinkName[])[] {
  return changes.map(({ stages }) => findNativeUsers(stages, findRetaggedPorts(stages, before.segments)));
}
