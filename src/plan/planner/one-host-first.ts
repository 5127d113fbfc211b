import { type HostId, isDevice, roleOf } from "#model/index.js";
import { isWiringHost, type Phase } from "#plan/search/index.js";
import { buildProved } from "./build-proved.js";
import { provePhases } from "./involve-switches.js";
import type { PlanIntent } from "./plan-intent.js";
import type { PlanOutcome } from "./plan-outcome.js";
import { podLifeUnder } from "./running-pods.js";

/**
 * Gives one host a phase of its own before the others, so that its gate meets what the proof leaves out. That needs a plan whose hosts
 * can change in any order. One with several phases has its order for a reason, and stays as it is.
 */
export function putOneHostFirst(outcome: PlanOutcome, intent: PlanIntent): PlanOutcome {
  if (outcome.kind !== "proved" || outcome.strategy !== "live" || outcome.switchSteps?.length) return outcome;
  const { change, strategy, attempts, tried } = outcome;
  const [only, ...later] = outcome.phases;
  if (only === undefined || later.length > 0) return outcome;
  const isByHand = (id: HostId): boolean =>
    isWiringHost(id) || [change.before.hosts.get(id) ?? []].flat().some(isDevice);
  const [first, ...others] = only.steps.toSorted((a, b) => weigh(a.host, intent) - weigh(b.host, intent));
  if (first === undefined || others.length === 0 || only.steps.some(({ host }) => isByHand(host)))
    return outcome;
  const split: readonly Phase[] = [
    { steps: [first] },
    { steps: only.steps.filter((step) => step !== first) },
  ];
  const phases = provePhases({
    ...change,
    ...intent,
    strategy,
    pods: podLifeUnder([strategy]),
    phases: split,
  });
  return phases === null
    ? outcome
    : buildProved(change, { changes: change.changes, phases, switchSteps: [], strategy, attempts, tried });
}

/** An agent can be spared most easily, and the operator's host least. */
function weigh(host: HostId, { clusters, operator }: PlanIntent): number {
  if (host === operator) return 2;
  return clusters.some((cluster) => roleOf(cluster, host) === "agent") ? 0 : 1;
}
