import { cached, type Flow, type HostId, isSameList } from "#model/index.js";
import type { FlowRating } from "#plan/search/index.js";
import type { Verdict } from "#simulate/dataplane/index.js";
import { indexOwners } from "./invariants.js";
import { findTriedHosts } from "./lease-trials.js";
import {
  type ChangeToRate,
  type EndVerdicts,
  isLost,
  type RatedChange,
  rateFlows,
  stageHosts,
} from "./rate-flows.js";
import { findOtherTreatment } from "./same-treatment.js";

/** A flow that was measured, and does not fare as the model has it. */
export interface MeasuredFlow extends Flow {
  readonly observed: "delivered" | "lost";
}

/** A change with what was measured of the network as it is; missing: nothing. */
export interface MeasuredChange extends ChangeToRate {
  readonly measured?: readonly MeasuredFlow[];
}

/**
 * Rates flows as the model has them, and those that were measured by that. One that is lost now is promised nothing. One that works, and of which
 * the model has no way, goes on only where no host treats it otherwise; else it is unknown after the change, and no phase is proved for it.
 */
export function rateMeasured({ measured = [], ...change }: MeasuredChange): RatedChange {
  if (change.changes.length === 0) return askNothing(rateFlows(change));
  const rated = measured.length === 0 ? rateOnce(change) : correctByMeasured(change, measured);
  return findTriedHosts(change.before).length === 0 ? rated : leaveOutUnknown(rated);
}

function correctByMeasured(change: ChangeToRate, measured: readonly MeasuredFlow[]): RatedChange {
  const ownerOf = indexOwners(stageHosts(change.before, change.changes));
  const rated = rateFlows({
    ...change,
    unlike: new Set(measured.flatMap(({ from, to }) => [from, ownerOf.get(to) ?? from])),
  });
  const observed = new Map(measured.map((flow) => [nameOf(flow), flow.observed]));
  const judge = buildJudge(rated, change);
  const correct = (flow: Flow): Corrected | null => {
    const seen = observed.get(nameOf(flow));
    const modelled = seen === undefined ? null : rated.verdicts(flow);
    return seen === undefined || modelled === null ? null : judge(flow, seen, modelled);
  };
  return {
    ...rated,
    verdicts: (flow) => correct(flow)?.ends ?? rated.verdicts(flow),
    rate: (flow) => ({ ...rated.rate(flow), ...correct(flow)?.rating }),
  };
}

/** Where no host changes, every flow goes on as it is, well or not, known or not: no phase can be refused for one. */
function askNothing(rated: RatedChange): RatedChange {
  return {
    ...rated,
    rate: (flow) => ({ ...rated.rate(flow), loopsBefore: true, stated: "free", exits: null }),
  };
}

/** Beside leases that are tried, `tryLeases` answers for all that is unknown without them, whatever the cause. */
function leaveOutUnknown(rated: RatedChange): RatedChange {
  return {
    ...rated,
    rate: (flow) => {
      const { before = [], after = [] } = rated.verdicts(flow) ?? {};
      const isUnknown = before.includes("unknown") || after.includes("unknown");
      return isUnknown ? { ...rated.rate(flow), stated: "free", exits: null } : rated.rate(flow);
    },
  };
}

interface Corrected {
  readonly ends: EndVerdicts;
  readonly rating: Partial<FlowRating>;
}

function buildJudge(
  { alike: { staged } }: RatedChange,
  { after }: ChangeToRate,
): (flow: Flow, seen: MeasuredFlow["observed"], modelled: EndVerdicts) => Corrected {
  const withTarget = staged.map(({ id, stages }) => ({
    id,
    stages: [...stages, after.hosts.get(id) ?? []].flat(),
  }));
  const findOther = findOtherTreatment(withTarget);
  const known = new Map<string, HostId | null>();
  const findTouching = (flow: Flow): HostId | null => cached(known, nameOf(flow), () => findOther(flow));
  return (flow, seen, modelled) => {
    if (seen === "lost") return { ends: { ...modelled, before: ["lost"] }, rating: { worksBefore: false } };
    // Where the kernel may choose, the flow is at risk today: only a target in which it has no way left takes something away.
    if (isExplained(modelled.before))
      return isLost(modelled.after)
        ? { ends: { ...modelled, before: ["delivered"] }, rating: { worksBefore: true } }
        : { ends: modelled, rating: {} };
    return explain(modelled, findTouching(flow));
  };
}

/** Whether the model has a way by which a flow may have been delivered. */
export function isExplained(verdicts: readonly Verdict[]): boolean {
  return verdicts.includes("delivered") && !verdicts.includes("unknown");
}

/** The proof walks by the model, which has no way for the flow: it is asked where it has to say no. */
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
  return `${from} ${to} ${size ?? port?.number ?? "small"}`;
}

const lastRated = new WeakMap<
  ChangeToRate["changes"],
  { readonly made: readonly unknown[]; readonly rated: RatedChange }
>();

/** As `rateFlows`; the same value again for the same change, which the way back of a plan asks about after its search. */
function rateOnce(change: ChangeToRate): RatedChange {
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
