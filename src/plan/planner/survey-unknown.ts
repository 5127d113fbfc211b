import { foldOverlays, type Host, type HostId, type Snapshot, tellOwners } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { findChanges, findOtherCni, joinWiring } from "#plan/search/index.js";
import { findBrokenFlows, isCertain } from "./broken-flows.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { describeCutGuests, findCutGuests } from "./cut-guests.js";
import { findLostAttribute } from "./find-lost-attribute.js";
import { findLostTunnelEnd } from "./find-lost-tunnel-end.js";
import { describeAll, describeOtherCni } from "./find-plan.js";
import { findUnknownCable } from "./find-unknown-cable.js";
import { type ForbiddenGap, listForbiddenGaps } from "./forbidden-gaps.js";
import { noteBackends } from "./note-backends.js";
import { named, type PlanOutcome, refused } from "./plan-outcome.js";
import type { PlanTask } from "./plan-task.js";
import { rateMeasured } from "./rate-measured.js";
import { podLifeUnder } from "./running-pods.js";
import { settleEnds } from "./settle-ends.js";
import { findLeaseChanges } from "./settle-leases.js";

/** What is known about a change that cannot be proved. */
export interface Survey {
  /** Harm that does not depend on the unknown parts. */
  readonly refusal: PlanOutcome | null;
  /** Hosts whose own change cannot be proved, whatever the others do. */
  readonly hosts: readonly HostId[];
  /** The gaps that a guarded step on their host would have. */
  readonly gaps?: readonly ForbiddenGap[];
}

/** `findPlan` stops at the first thing that it does not know. This looks at the rest, so that an unknown hides no refusal. */
export function surveyUnknown(task: Omit<PlanTask, "strategies"> & Pick<ChangeToRate, "unlike">): Survey {
  const noted = noteBackends(settleEnds(task), task.clusters);
  const tell = (end: Snapshot): Snapshot => tellOwners(foldOverlays(end), task.clusters);
  const target = tell(noted.after);
  const ends = joinWiring(tell(noted.before), target);
  const found = findChanges(ends.before, ends.after);
  if (found.kind === "mismatch") return { refusal: null, hosts: [] };
  const { changes } = found;
  const unprovable = changes.filter(
    (change) =>
      change.stages.some(isUnmodelled) ||
      (findUnknownCable(ends.before.segments, [change]) ??
        findLostTunnelEnd(ends.before, [change]) ??
        findLostAttribute([change])) !== null,
  );
  const becoming = [...ends.after.hosts.values()].filter((host) => isUnmodelled(host));
  const leased = findLeaseChanges(ends, changes);
  const unreached = found.kind === "not-found" ? found.unreached : [];
  const hosts = [
    ...leased,
    ...[...unreached, ...unprovable].map(({ host }) => host),
    ...becoming.map(({ id }) => id),
  ];
  // A node whose address is unknown has no modelled pod network, although it keeps its CNI.
  const others = findOtherCni(changes).filter((host) => !leased.has(host));
  if (others.length > 0) return { hosts, refusal: named("other-cni", refused(describeOtherCni(others))) };
  const asked = { ...task, ...ends, target, changes, pods: podLifeUnder(["live"]) };
  const guests = findCutGuests(asked, asked.invariants);
  if (guests.length > 0)
    return { hosts, refusal: named("cut-guests", refused(describeCutGuests(guests), guests)) };
  // A lease may give a host the address that it has now.
  const addressesIn = (end: Snapshot): readonly string[] =>
    [...leased].flatMap((host) => end.hosts.get(host)?.addresses.map(({ ip }) => formatIp(ip)) ?? []);
  const kept = new Set(addressesIn(ends.after));
  const open = new Set(addressesIn(ends.before).filter((address) => !kept.has(address)));
  const rated = rateMeasured(asked);
  const broken = findBrokenFlows(rated, ends.after).filter((flow) => !open.has(flow.to) && isCertain(flow));
  return {
    hosts,
    gaps: listForbiddenGaps(changes, rated),
    refusal: broken.length === 0 ? null : named("broken-flows", refused(describeAll(broken, asked), broken)),
  };
}

function isUnmodelled({ unmodelled }: Host): boolean {
  return unmodelled.some(({ lease }) => lease === undefined);
}
