import { distinctBy, type Flow, fixedIpv6, type HostId, mapHosts, type Snapshot } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import {
  type BrokenFlow,
  isDelivered,
  isLost,
  type PlanOutcome,
  type RatedChange,
  rateFlows,
  refused,
  stageIn,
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
  /** The same for IPv6, if a host has a static address. */
  readonly ipv6?: RatedSides;
}

/** Rates both sides against the target's invariants. An added or removed host is equivalent to no other. */
export function rateSides(change: OtherHosts, family = IPV4): RatedSides {
  const { before, after, added, removed } = change;
  const shared = { changes: [], invariants: after.fleet.invariants, unlike: new Set([...added, ...removed]) };
  const rate = (snapshot: Snapshot, { clusters, operator }: OtherHosts["after"]["fleet"]): RatedChange =>
    rateFlows({ ...shared, before: snapshot, after: snapshot, clusters, operator });
  const inFamilyOf = (side: Snapshot): Snapshot => mapHosts(side, (host) => stageIn(host, family));
  const target = inFamilyOf(keepPodSlices(change));
  const hasIpv6 =
    family === IPV4 && [...after.snapshot.hosts.values()].some((host) => fixedIpv6(host).length > 0);
  return {
    was: rate(inFamilyOf(before.snapshot), before.fleet),
    is: rate(target, after.fleet),
    target,
    ...(hasIpv6 && { ipv6: rateSides(change, IPV6) }),
  };
}

/**
 * Flows between the remaining hosts must keep working, invariants must also hold for new hosts, and each new host must reach some other
 * host.
 */
export function evaluateFlows({ added }: OtherHosts, sides: RatedSides): readonly PlanOutcome[] {
  const found = [sides, sides.ipv6 ?? []]
    .flat()
    .flatMap((own) => [...own.was.kinds, ...own.is.kinds].flatMap(({ flow }) => findBroken(flow, own)));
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

function findAlone(id: HostId, { is, target, ipv6 }: RatedSides): readonly PlanOutcome[] {
  const hosts = [...target.hosts.values()];
  const own = new Set(ownedAddresses(hosts.filter((host) => host.id === id)));
  if (own.size === 0 && ipv6 !== undefined) return findAlone(id, ipv6);
  const verdicts = is.kinds
    .filter(({ flow }) => (flow.from === id) !== own.has(flow.to) && !is.outside.includes(flow.to))
    .flatMap(({ flow }) => is.verdicts(flow)?.after ?? []);
  if (verdicts.includes("delivered")) return [];
  if (verdicts.includes("unknown")) return [unproved(say.mayBeAlone(id))];
  // A switch needs no address.
  return own.size === 0 ? [] : [refused(say.alone(id))];
}
