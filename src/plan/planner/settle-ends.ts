import { type Host, joinRouterosNames } from "#model/index.js";
import { type SnapshotEnds, withHosts } from "./note-backends.js";
import { settleLeases } from "./settle-leases.js";

/** Both ends of a change as a plan takes and stores them: with their leases settled, and each RouterOS with the names of both. */
export function settleEnds(given: SnapshotEnds): SnapshotEnds {
  const { before, after } = settleLeases(given);
  const old: Host[] = [];
  const young: Host[] = [];
  for (const now of before.hosts.values()) {
    const then = after.hosts.get(now.id);
    if (now.routeros === undefined || then?.routeros === undefined) continue;
    const routeros = joinRouterosNames(now.routeros, then.routeros);
    old.push({ ...now, routeros });
    young.push({ ...then, routeros });
  }
  return old.length === 0
    ? { before, after }
    : { before: withHosts(before, old), after: withHosts(after, young) };
}
