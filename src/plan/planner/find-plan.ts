import { findUnannouncedMac } from "#model/difference/index.js";
import { type Cluster, foldOverlays, type HostId, memoized, tellOwners } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { findChanges, findOtherCni, joinWiring, planChange, type Tried } from "#plan/search/index.js";
import { adviseOnMoves } from "./advise-on-moves.js";
import { findBrokenFlows, findUnknownFlows, isCertain, UNKNOWN_FLOWS } from "./broken-flows.js";
import { buildProved } from "./build-proved.js";
import { describeCutGuests, findCutGuests } from "./cut-guests.js";
import { findLostAttribute, findLostRouteOption } from "./find-lost-attribute.js";
import { findLostTunnelEnd } from "./find-lost-tunnel-end.js";
import { findRefusedPeer } from "./find-refused-peer.js";
import { findUnknownCable } from "./find-unknown-cable.js";
import { involveSwitches } from "./involve-switches.js";
import { noteBackends } from "./note-backends.js";
import { planInParts } from "./plan-in-parts.js";
import {
  type BrokenFlow,
  type NetworkChange,
  named,
  type PlanOutcome,
  refused,
  type TriedStrategy,
  unproved,
} from "./plan-outcome.js";
import { buildPlanProblem } from "./plan-problem.js";
import type { PlanTask } from "./plan-task.js";
import { inWholeChange, type PlanCounterexample, type ProvedPhaseProof } from "./proof.js";
import type { RatedChange } from "./rate-flows.js";
import { type MeasuredChange, rateMeasured } from "./rate-measured.js";
import { describeClusterLosses, findUnmovableNode, isOfCluster } from "./refuse-for-cluster.js";
import { podLifeUnder } from "./running-pods.js";
import { settleEnds } from "./settle-ends.js";
import { findTouchedLease } from "./settle-leases.js";
import { findLeftGateway } from "./switch/left-gateway.js";
import { takeTurns } from "./take-turns.js";
import { tryLeases } from "./try-leases.js";

/**
 * Finds the stages of the change, rates its flows before and after, and then finds phases that preserve all of them. First, both
 * networks are annotated with what other software owns, so that no command touches it, and flannel's entries are converted to its
 * table, so that they follow their nodes.
 */
export function findPlan(task: PlanTask): PlanOutcome {
  const { clusters } = task;
  const { before, after } = noteBackends(settleEnds(task), clusters);
  return findToldPlan({
    ...task,
    before: tellOwners(foldOverlays(before), clusters),
    after: tellOwners(foldOverlays(after), clusters),
  });
}

/**
 * The same, without annotating the networks. If ownership is not noted, as in older plan files, every fact counts as the host's own.
 *
 * @objection `unmovable-node`: A node of kubeadm cannot get its new address, or flannel's pod its new setting.
 * @objection `other-cni`: The CNI changes from or to flannel, which is not supported.
 * @objection `other-hosts`: The two states have different hosts. Plan with `--own-fleets` or `--to-fleet`.
 */
export function findToldPlan(task: PlanTask): PlanOutcome {
  const { before, after } = joinWiring(task.before, task.after);
  const found = findChanges(before, after);
  if (found.kind === "mismatch")
    return named(
      "other-hosts",
      refused(
        `The two states must have the same hosts, but ${found.message}. To add or remove hosts, plan between two config directories with \`--own-fleets\` or \`--to-fleet\`.`,
      ),
    );
  if (found.kind === "not-found") {
    const [{ host, remaining, refusal }] = found.unreached;
    const answer = refusal === null ? "" : `. The kernel would answer \`${refusal}\``;
    return unproved(
      `The planner has no commands for part of the change on \`${host}\`: ${remaining.slice(0, 3).join("; ")}${answer}.`,
    );
  }
  const touched =
    findTouchedLease(task, found.changes) ??
    findUnknownCable(before.segments, found.changes) ??
    findLostTunnelEnd(before, found.changes) ??
    findLostAttribute(found.changes);
  if (touched !== null) return unproved(touched);
  if (found.changes.length === 0 && task.changesBeside !== true) return { kind: "nothing-to-do" };
  const unmovable = findUnmovableNode(found.changes);
  if (unmovable !== null) return named("unmovable-node", refused(unmovable));
  const others = findOtherCni(found.changes);
  if (others.length > 0) return named("other-cni", refused(describeOtherCni(others)));
  const change: NetworkChange = { before, after, changes: found.changes, measured: task.measured ?? [] };
  const inParts = memoized((whole: NetworkChange) => planInParts(task, whole));
  return adviseOnMoves(
    takeTurns(change, task, (each) => orderChange(task, each, () => inParts(change))),
    change.changes,
  );
}

/** Rates the flows of a change, and searches for its phases. Nothing is stopped while the change can be made live, as a whole or in parts. */
function orderChange(task: PlanTask, change: NetworkChange, inParts: () => PlanOutcome | null): PlanOutcome {
  const { before, after } = change;
  const pods = podLifeUnder(task.strategies);
  const asked = { ...task, before, after, target: task.after, changes: change.changes, pods };
  const rated = rateMeasured(asked);
  const atEnds = refuseEnds(asked, rated);
  if (atEnds !== null) return atEnds;
  const problem = buildPlanProblem(asked, rated);
  const stops = task.strategies.filter((strategy) => strategy !== "live");
  const live = stops.length < task.strategies.length ? planChange({ ...problem, strategies: ["live"] }) : [];
  const outcome =
    live[0]?.search?.kind === "proved"
      ? conclude(change, live, asked)
      : ((live.length > 0 ? inParts() : null) ??
        conclude(change, [...live, ...planChange({ ...problem, strategies: stops })], asked));
  return admitRefusedPeer(admitTouchedLease(outcome, asked), task.clusters);
}

/**
 * A refusal that follows from the start and target alone, or null.
 *
 * @objection `left-gateway`: A host moves to another network, but its gateway stays on the old one.
 * @objection `cut-guests`: Guests of a hypervisor are cut off. Fix that, or add an invariant.
 */
function refuseEnds(asked: MeasuredChange, rated: RatedChange): PlanOutcome | null {
  const guests = findCutGuests(asked, asked.invariants);
  if (guests.length > 0)
    return named(
      "cut-guests",
      refused(describeCutGuests(guests), [...guests, ...findBrokenFlows(rated, asked.after)]),
    );
  const unknown = findUnknownFlows(rated);
  // A certain loss stands whatever the unknown flows do.
  const broken = findBrokenFlows(rated, asked.after).filter(
    (flow) => unknown.length === 0 || isCertain(flow),
  );
  if (broken.length > 0)
    return named("broken-flows", { ...refused(describeAll(broken, asked), broken), labels: rated.labels });
  if (unknown.length > 0) return unproved(UNKNOWN_FLOWS, unknown);
  const left = findLeftGateway(asked.before, asked.after);
  if (left !== null) return named("left-gateway", refused(left));
  const risk = tryLeases(asked, null);
  return risk === null ? null : unproved(risk.why, risk.flows);
}

/** Temporary settings may touch things that the change itself does not. */
function admitTouchedLease(outcome: PlanOutcome, asked: MeasuredChange): PlanOutcome {
  if (outcome.kind !== "proved") return outcome;
  const { changes } = outcome.change;
  const why = findTouchedLease(outcome.change, changes) ?? findLostRouteOption(changes);
  if (why !== null) return unproved(why);
  const unknown = changes === asked.changes ? [] : findUnknownFlows(rateMeasured({ ...asked, changes }));
  if (unknown.length > 0) return unproved(UNKNOWN_FLOWS, unknown);
  const risk = tryLeases({ ...asked, changes }, outcome);
  return risk === null ? outcome : unproved(risk.why, risk.flows);
}

/** @objection `refused-peer`: etcd would reject a member that connects from another of its addresses. */
function admitRefusedPeer(outcome: PlanOutcome, clusters: readonly Cluster[]): PlanOutcome {
  const why = outcome.kind === "proved" ? findRefusedPeer({ ...outcome, ...outcome.change, clusters }) : null;
  return why === null ? outcome : named("refused-peer", refused(`${why}.`));
}

/** Why these flows refuse a change. */
export function describeAll(broken: readonly BrokenFlow[], asked: MeasuredChange): string {
  const ofHosts = broken.filter((flow) => !isOfCluster(flow));
  const first = ofHosts.length === 0 ? [] : [describeBroken(ofHosts)];
  return [...first, ...describeClusterLosses(broken, asked)].join(" ");
}

function describeBroken(broken: readonly BrokenFlow[]): string {
  if (broken.some(({ why, outsideLoss }) => why === null || outsideLoss === "filter"))
    return "The change would break traffic that works now.";
  // No invariant frees a loop, but one that tries is the flow's reason.
  if (broken.every(({ after, outsideLoss }) => after.includes("loop") && outsideLoss === undefined))
    return "The change would make packets loop.";
  return broken.some(({ outsideLoss }) => outsideLoss !== undefined)
    ? "The change would cut off networks outside the fleet."
    : "The change would violate an invariant.";
}

/** Describes the effect of a CNI change on the pods of these hosts. */
export function describeOtherCni(hosts: readonly HostId[]): string {
  return `Changing the CNI from or to flannel is not supported (${fewQuoted(hosts)}). Pods have no network until k3s has restarted on their node and they are recreated. Migrate node by node, following the new CNI's documentation. Moving flannel onto or off a VPN's interface is not supported either. Plan the rest of the change separately.`;
}

/**
 * Nothing was searched, so nothing is known to be impossible.
 *
 * @objection `no-strategy`: No strategy allows the change. The message gives the reasons.
 */
function refuseAll(tried: readonly TriedStrategy[]): PlanOutcome {
  const reasons = tried.map(({ strategy, why }) => `With \`${strategy}\`: ${why ?? ""}.`);
  return named("no-strategy", refused(`No strategy allows this change. ${reasons.join(" ")}`));
}

/** A change that is impossible with the whole cluster stopped is also impossible with less of it stopped. */
function isImpossible(tried: readonly TriedStrategy[]): boolean {
  const evaluated = tried.filter((each) => each.outcome !== "refused");
  const fullStop = evaluated.find((each) => each.strategy === "full-stop");
  if (fullStop !== undefined) return fullStop.outcome === "impossible";
  return evaluated.every((each) => each.outcome === "impossible");
}

type TriedHere = Tried<ProvedPhaseProof, PlanCounterexample>;

function conclude(
  change: NetworkChange,
  tried: readonly TriedHere[],
  asked: MeasuredChange & Pick<PlanTask, "helpers">,
): PlanOutcome {
  const summary = tried.map(summarise);
  const last = tried.at(-1);
  if (last?.search?.kind === "proved") {
    const mayTry = asked.helpers?.length !== 0;
    const order = involveSwitches({ ...asked, strategy: last.strategy, mayTry }, last.search);
    return buildProved(change, {
      ...order,
      strategy: last.strategy,
      attempts: last.search.attempts,
      tried: summary,
    });
  }
  if (summary.every((each) => each.outcome === "refused")) return refuseAll(summary);
  const unknown = summary.find((each) => each.outcome === "unknown");
  if (unknown !== undefined) {
    return {
      kind: "unknown",
      why: "In an intermediate state, some traffic depends on settings that are not modelled.",
      flows: [],
      tried: summary,
    };
  }
  return isImpossible(summary)
    ? { kind: "impossible", change, tried: summary }
    : (explainNewMac(change) ?? { kind: "gave-up", tried: summary });
}

/** No longer search would help: the neighbours keep the old MAC address. */
function explainNewMac({ changes }: NetworkChange): PlanOutcome | null {
  for (const { host, stages } of changes) {
    const link = findUnannouncedMac(stages);
    if (link !== null)
      return unproved(
        `\`${link}\` on \`${host}\` gets a new MAC address. A plan cannot announce that on a device, or on an interface with permanent neighbours.`,
      );
  }
  return null;
}

function summarise({ strategy, search, refusal, helped }: TriedHere): TriedStrategy {
  if (search === null) return { strategy, outcome: "refused", why: refusal, witnesses: [], helped };
  const why = search.kind === "gave-up" ? search.why : null;
  const tried = { strategy, why, witnesses: [], helped, outcome: search.kind };
  if (search.kind === "proved") return tried;
  const counterexamples = search.kind === "unknown" ? [search.witness] : search.witnesses;
  return { ...tried, witnesses: counterexamples.map(inWholeChange) };
}
