import { joinRouterosNames } from "#model/index.js";
import { type Pair, type SnapshotEnds, withPairs } from "./note-backends.js";
import { settleLeases } from "./settle-leases.js";

/** Both ends of a change as a plan takes and stores them: with their leases settled, and each RouterOS with the names of both. */
export function settleEnds(given: SnapshotEnds): SnapshotEnds {
  const ends = settleLeases(given);
  const pairs: Pair[] = [];
  for (const now of ends.before.hosts.values()) {
    const then = ends.after.hosts.get(now.id);
    if (now.routeros === undefined || then?.routeros === undefined) continue;
    const routeros = joinRouterosNames(now.routeros, then.routeros);
    pairs.push([
      { ...now, routeros },
      { ...then, routeros },
    ]);
  }
  return withPairs(ends, pairs);
}
