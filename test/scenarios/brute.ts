import type { HostId, Snapshot, StagedHost } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import { allowedStages, type HostChange, wholeStages, wiringPartOf } from "#plan/search/index.js";
import { buildEvaluator, type Evaluator, hasSafeOrder } from "../builders/brute-force.js";
import { hasSafeOrderRemembering } from "../builders/remembering-order.js";
import { randomSource } from "../lab/random-source.js";
import { outsideOf } from "./outside.js";
import type { Scenario } from "./scenario.js";
import { sampleStates, seedOf, stateOf } from "./states.js";

type Proved = Extract<PlanOutcome, { readonly kind: "proved" }>;

/** A change, and what is stopped during it. */
export interface EvaluatedChange {
  /** Expressed in the wiring common to both end states. */
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  /** Its strategy exempts flows of cluster members; null: everything runs. */
  readonly outcome: Proved | null;
  /** Hosts with a step in the phase. */
  readonly moving: ReadonlySet<HostId>;
}

/** Checks states of each phase of a proved plan individually, flow by flow. Returns a violation, or null. */
export function findBadState(scenario: Scenario, outcome: Proved, atMost: number): string | null {
  const { before, changes } = outcome.change;
  const staging = { hosts: [...before.hosts.values()], changes };
  for (const [index, phase] of outcome.phases.entries()) {
    const moving = new Set(phase.steps.map(({ host }) => host));
    const evaluator = evaluatorOf(scenario, { before, changes, outcome, moving });
    const allowed = allowedStages(staging, outcome.phases, index);
    const counts = allowed.map(({ stages }) => stages.length);
    for (const numbers of sampleStates(counts, atMost, randomSource(seedOf(scenario.name) + index))) {
      const bad = evaluator(stateOf(allowed, numbers));
      if (bad !== null) return `phase ${index + 1}, stages ${numbers.join(" ")}: ${bad}`;
    }
  }
  return null;
}

/**
 * Whether some order of the operations of a change, one at a time and those of one host in their order, has only good states, whatever
 * neighbours the hosts remember.
 */
export function hasAnySafeOrder(
  scenario: Scenario,
  change: Pick<EvaluatedChange, "before" | "changes">,
): boolean {
  const judge = evaluatorOf(scenario, { ...change, outcome: null, moving: new Set() });
  const staged = stagesOf(change);
  const { changes, before } = change;
  return (
    hasSafeOrder(staged, judge) &&
    hasSafeOrderRemembering({ staged, changes, segments: before.segments, judge })
  );
}

/** All hosts with all stages of a change. */
function stagesOf({ before, changes }: Pick<EvaluatedChange, "before" | "changes">): readonly StagedHost[] {
  return wholeStages({ hosts: [...before.hosts.values()], changes });
}

/** Reports what breaks in a state of a scenario, given its invariants and strategy. */
export function evaluatorOf(scenario: Scenario, change: EvaluatedChange): Evaluator {
  const staged = stagesOf(change);
  return buildEvaluator({
    staged,
    segments: change.before.segments,
    outside: outsideOf(staged.flatMap(({ stages }) => stages)),
    isFree: freedBy(scenario, change),
  });
}

type IsFree = (from: HostId, to: Ip) => boolean;

/** Flows that an invariant exempts, or that have a stopped endpoint. */
function freedBy(scenario: Scenario, { outcome, moving }: EvaluatedChange): IsFree {
  const { invariants, clusters, operator, before, after } = scenario;
  const hosts = [...before.hosts.values(), ...after.hosts.values()];
  const ownerOf = new Map(hosts.flatMap((host) => host.addresses.map(({ ip }) => [ip, host.id] as const)));
  const movers = new Set([...moving].map(hostOfMover));
  const members = new Set(
    clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host)),
  );
  const isStopped = (host: HostId | undefined): boolean => {
    if (host === undefined || !members.has(host)) return false;
    return outcome?.strategy === "full-stop" || (outcome?.strategy === "rolling-stop" && movers.has(host));
  };
  return (from, to) => {
    const stated = invariants.find(
      (each) =>
        (each.from.kind === "any" || (each.from.kind === "host" && each.from.host === from)) &&
        (each.to.kind === "any" ||
          (each.to.kind === "host" ? each.to.host === ownerOf.get(to) : contains(each.to.prefix, to))),
    );
    if (stated !== undefined && stated.expect !== "delivered") return true;
    return from !== operator && (isStopped(from) || isStopped(ownerOf.get(to)));
  };
}

/** The host that moves. Moving its switch port counts as moving the host. */
function hostOfMover(id: HostId): HostId {
  const part = wiringPartOf(id);
  return part?.kind === "port" ? part.host : id;
}
