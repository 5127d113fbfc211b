import { distinctBy, type Flow, type HostId, type Snapshot, viewOf } from "#model/index.js";
import {
  type AdverseOutcome,
  type BrokenFlow,
  familiesOf,
  isDelivered,
  isLost,
  type RatedChange,
  rateNetwork,
  refused,
  unproved,
} from "#plan/planner/index.js";
import { keepPodSlices, type OtherHosts } from "#simulate/boot/index.js";
import { formatFlow, ownedAddresses } from "#simulate/dataplane/index.js";
import { say } from "./messages.js";

/** The flows of both sides, each rated as a no-op change. */
export interface RatedSides {
  readonly was: RatedChange;
  readonly is: RatedChange;
  readonly target: Snapshot;
}

/** Rates both sides against the target's invariants. An added or removed host is equivalent to no other. */
export function rateSides(change: OtherHosts): RatedSides {
  const { before, after, added, removed } = change;
  const shared = { invariants: after.fleet.invariants, unlike: new Set([...added, ...removed]) };
  const rate = (snapshot: Snapshot, { clusters, operator }: OtherHosts["after"]["fleet"]): RatedChange =>
    rateNetwork({ ...shared, before: snapshot, clusters, operator });
  const target = keepPodSlices(change);
  return { was: rate(before.snapshot, before.fleet), is: rate(target, after.fleet), target };
}

/**
 * Flows between the remaining hosts must keep working, invariants must also hold for new hosts, and each new host must reach some other
 * host.
 */
export function evaluateFlows({ added }: OtherHosts, sides: RatedSides): readonly AdverseOutcome[] {
  const flows = [sides.was, sides.is]
    .flatMap(familiesOf)
    .flatMap(([, { kinds }]) => kinds)
    .map(({ flow }) => flow);
  const found = flows.flatMap((flow) => findBroken(flow, sides));
  const all = distinctBy(found, (flow) => JSON.stringify(flow));
  const unknown = all.filter(({ after }) => after.includes("unknown"));
  const broken = all.filter(({ after }) => !after.includes("unknown"));
  return [
    ...(broken.length === 0 ? [] : [refused(say.breaks, broken)]),
    ...(unknown.length === 0 ? [] : [unproved(say.unknownFlows, unknown)]),
    ...[...added].flatMap((host) => findAlone(host, sides)),
  ];
}

/** A flow whose sender or address has gone has no verdict in the target. */
function findBroken(flow: Flow, { was, is }: RatedSides): readonly BrokenFlow[] {
  const ends = is.verdicts(flow);
  if (ends === null) return [];
  const { after } = ends;
  const before = was.verdicts(flow)?.before;
  const { stated } = is.rate(flow);
  const desired = stated ?? (isDelivered(before) && ends.exits === null ? "delivered" : "free");
  if (desired === "free") return [];
  const holds = desired === "delivered" ? isDelivered : isLost;
  if (holds(after) || (before !== undefined && !holds(before))) return [];
  const why = stated === null ? null : (is.invariantOf(flow)?.why ?? null);
  return [{ ...formatFlow(flow), before: before ?? ["lost"], after, why }];
}

function findAlone(id: HostId, { is, target }: RatedSides): readonly AdverseOutcome[] {
  const host = target.hosts.get(id);
  const own = new Set(
    ownedAddresses(familiesOf(is).flatMap(([family]) => (host ? viewOf(host, family) : []))),
  );
  const verdicts = familiesOf(is)
    .flatMap(([, { kinds, outside }]) =>
      kinds.filter(({ flow }) => (flow.from === id) !== own.has(flow.to) && !outside.includes(flow.to)),
    )
    .flatMap(({ flow }) => is.verdicts(flow)?.after ?? []);
  if (verdicts.includes("delivered")) return [];
  if (verdicts.includes("unknown")) return [unproved(say.mayBeAlone(id))];
  // A switch needs no address.
  return own.size === 0 ? [] : [refused(say.alone(id))];
}
