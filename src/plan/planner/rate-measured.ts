import {
  cached,
  type Flow,
  type HostId,
  isIpv6Read,
  isSameList,
  isSameValue,
  mapHosts,
  memoized,
  memoizedSlot,
  type Snapshot,
} from "#model/index.js";
import { type Family, familyOf, IPV4, IPV6, isIPv6 } from "#model/ip/index.js";
import type { FlowRating } from "#plan/search/index.js";
import type { Verdict } from "#simulate/dataplane/index.js";
import { findBlockingHost } from "./blocking-host.js";
import { type ChangeToRate, stageHosts, stageWithTarget } from "./change-to-rate.js";
import { indexOwners } from "./invariants.js";
import { findTriedHosts } from "./lease-trials.js";
import { changesIn, segmentsIn, stageIn } from "./one-family.js";
import { findBlindChanges, findIpv6Standing } from "./provable-ipv6.js";
import { type EndVerdicts, isLost, type RatedChange, rateFlows } from "./rate-flows.js";
import { findOtherTreatment } from "./reach/any-path.js";

/** A measured flow that does not behave as modelled. */
export interface MeasuredFlow extends Flow {
  readonly observed: "delivered" | "lost";
}

/** A change with the measurements of the current network, if any. */
export interface MeasuredChange extends ChangeToRate {
  readonly measured?: readonly MeasuredFlow[];
}

/**
 * Rates flows by the model, and measured flows by their measurement. A flow that is currently lost gets no guarantee. A working flow
 * with no path in the model keeps working only if no host treats it differently; otherwise it is unknown after the change, and no phase
 * is proved for it.
 */
export function rateMeasured(change: MeasuredChange): RatedChange {
  const ipv4 = rateIpv4(changeIn(change, IPV4));
  if (findIpv6Standing(change) !== "provable") return ipv4;
  const ipv6 = rateFamily(changeIn(change, IPV6));
  const blind = findBlindChanges(change);
  // Flows that are already unknown, as behind a delegated prefix, are left to the gates, unless an invariant names their address.
  const isOpen = (flow: Flow): boolean =>
    !blind.has(flow.from) && isUnknown(ipv6, flow, "before") && ipv6.invariantOf(flow)?.to.kind !== "prefix";
  return joinRatings(ipv4, leaveOut(ipv6, isOpen));
}

function rateIpv4(change: MeasuredChange): RatedChange {
  const rated = rateFamily(change);
  const findBlocking = findBlockingHost(change, rated);
  return leaveOut(rated, (flow) => isUnknown(rated, flow, "before") && findBlocking(flow) === null);
}

/** Rates a network as it is, in IPv6 too if some host's was read. */
export function rateNetwork(network: Omit<ChangeToRate, "after" | "changes">): RatedChange {
  const rate = (family: Family): RatedChange =>
    rateFlows(changeIn({ ...network, after: network.before, changes: [] }, family));
  return [...network.before.hosts.values()].some(isIpv6Read)
    ? joinRatings(rate(IPV4), rate(IPV6))
    : rate(IPV4);
}

function joinRatings(ipv4: RatedChange, ipv6: RatedChange): RatedChange {
  const of = ({ to }: Flow): RatedChange => (isIPv6(to) ? ipv6 : ipv4);
  return {
    ...ipv4,
    ipv6,
    rate: (flow) => of(flow).rate(flow),
    verdicts: (flow) => of(flow).verdicts(flow),
    invariantOf: (flow) => of(flow).invariantOf(flow),
    ruleOf: (flow) => of(flow).ruleOf(flow),
  };
}

/** The families that a change is proved for, each with its own rating. */
export function familiesOf(rated: RatedChange): readonly (readonly [Family, RatedChange])[] {
  return [[IPV4, rated], ...(rated.ipv6 === undefined ? [] : [[IPV6, rated.ipv6] as const])];
}

const endIn = memoized((family: Family) =>
  memoized(
    (end: Snapshot): Snapshot => ({
      ...mapHosts(end, (host) => stageIn(host, family)),
      segments: segmentsIn(end.segments, family),
    }),
  ),
);

function changeIn(change: MeasuredChange, family: Family): MeasuredChange {
  const endOf = endIn(family);
  return {
    ...change,
    before: endOf(change.before),
    after: endOf(change.after),
    ...(change.target && { target: endOf(change.target) }),
    changes: changesIn(change.changes, family),
    measured: change.measured?.filter(({ to }) => familyOf(to) === family) ?? [],
  };
}

function rateFamily({ measured = [], ...change }: MeasuredChange): RatedChange {
  if (change.changes.length === 0) return askNothing(rateOnce(change));
  const rated = measured.length === 0 ? rateOnce(change) : correctByMeasured(change, measured);
  if (findTriedHosts(change.before).length === 0) return rated;
  // `tryLeases` is responsible for every flow that is unknown without the leases, whatever the cause.
  return leaveOut(rated, (flow) => isUnknown(rated, flow, "before") || isUnknown(rated, flow, "after"));
}

function correctByMeasured(change: ChangeToRate, measured: readonly MeasuredFlow[]): RatedChange {
  const ownerOf = indexOwners(stageHosts(change.before, change.changes));
  const rated = rateFlows({
    ...change,
    unlike: new Set(measured.flatMap(({ from, to }) => [from, ownerOf.get(to) ?? from])),
  });
  const observed = new Map(measured.map((flow) => [nameOf(flow), flow.observed]));
  const evaluator = buildEvaluator(rated, change);
  const correct = (flow: Flow): Corrected | null => {
    const seen = observed.get(nameOf(flow));
    const modelled = seen === undefined ? null : rated.verdicts(flow);
    return seen === undefined || modelled === null ? null : evaluator(flow, seen, modelled);
  };
  return {
    ...rated,
    verdicts: (flow) => correct(flow)?.ends ?? rated.verdicts(flow),
    rate: (flow) => ({ ...rated.rate(flow), ...correct(flow)?.rating }),
  };
}

/** If no host changes, every flow stays as it is, even a failing or unknown one, so no flow can cause a phase to be refused. */
function askNothing(rated: RatedChange): RatedChange {
  return {
    ...rated,
    rate: (flow) => ({ ...rated.rate(flow), loopsBefore: true, stated: "free", exits: null }),
  };
}

function leaveOut(rated: RatedChange, isLeftOut: (flow: Flow) => boolean): RatedChange {
  return {
    ...rated,
    rate: (flow) =>
      isLeftOut(flow) ? { ...rated.rate(flow), stated: "free", exits: null } : rated.rate(flow),
  };
}

function isUnknown({ verdicts }: RatedChange, flow: Flow, end: "before" | "after"): boolean {
  return verdicts(flow)?.[end].includes("unknown") === true;
}

interface Corrected {
  readonly ends: EndVerdicts;
  readonly rating: Partial<FlowRating>;
}

function buildEvaluator(
  rated: RatedChange,
  change: ChangeToRate,
): (flow: Flow, seen: MeasuredFlow["observed"], modelled: EndVerdicts) => Corrected {
  const findOther = findOtherTreatment(stageWithTarget(change));
  const findBlocking = findBlockingHost(change, rated);
  const known = new Map<string, HostId | null>();
  // If the model has no path at all, the flow may take any.
  const findTouching = (flow: Flow): HostId | null =>
    isUnknown(rated, flow, "before")
      ? findBlocking(flow)
      : cached(known, nameOf(flow), () => findOther(flow));
  return (flow, seen, modelled) => {
    if (seen === "lost") return { ends: { ...modelled, before: ["lost"] }, rating: { worksBefore: false } };
    // If the kernel has a choice, the flow is already at risk: only a target that leaves it no path makes things worse.
    if (isExplained(modelled.before))
      return isLost(modelled.after)
        ? { ends: { ...modelled, before: ["delivered"] }, rating: { worksBefore: true } }
        : { ends: modelled, rating: {} };
    return explain(modelled, findTouching(flow));
  };
}

/** Whether the model has a path on which the flow could have been delivered. */
export function isExplained(verdicts: readonly Verdict[]): boolean {
  return verdicts.includes("delivered") && !verdicts.includes("unknown");
}

/** The proof uses the model, which has no path for this flow, so it is asked only when it must refuse. */
function explain(modelled: EndVerdicts, touchedBy: HostId | null): Corrected {
  const before = ["delivered"] as const;
  if (touchedBy === null)
    return {
      ends: { ...modelled, before, after: ["delivered"] },
      rating: { worksBefore: false, worksAfter: false, isLostAtBothEnds: false },
    };
  return {
    ends: { ...modelled, before, after: ["unknown"], touchedBy },
    rating: { worksBefore: true, worksAfter: true, isLostAtBothEnds: false, loopsBefore: false },
  };
}

function nameOf({ from, to, size, port }: Flow): string {
  return `${from} ${to} ${size ?? port?.number ?? "small"} ${port?.protocol}`;
}

const lastRated = memoizedSlot<
  ChangeToRate["changes"],
  { readonly made: readonly unknown[]; readonly stated: unknown; readonly rated: RatedChange }
>();

/** Like `rateFlows`, but cached per change, because the rollback check asks again after the search. */
function rateOnce(change: ChangeToRate): RatedChange {
  const { before, after, target, clusters, operator = null, invariants, unlike, pods = "running" } = change;
  // The target adds to `after` only if it has its own wiring.
  const rewired = target?.segments === after.segments ? undefined : target;
  const ports = String([...(change.sshPorts ?? [])]);
  const made = [before, after, rewired, operator, ports, unlike, pods];
  const stated = [clusters, invariants, change.quorums ?? []];
  const last = lastRated(change.changes).value;
  if (last !== undefined && isSameList(last.made, made) && isSameValue(last.stated, stated))
    return last.rated;
  const rated = rateFlows(change);
  lastRated(change.changes).value = { made, stated, rated };
  return rated;
}
