import { factsOfService } from "#model/index.js";
import type { Caveat } from "#plan/file/index.js";
import { buildRunStep, type RunStep } from "#plan/file/index.js";
import type { HostChange, Phase, Strategy } from "#plan/search/index.js";
import { sayAhead } from "./messages.js";
import { findMixedManualSteps } from "./mixed-manual-steps.js";

/** The steps of a plan, as found or as replayed from its file. */
export interface PlannedWay {
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
  readonly strategy: Strategy;
}

/** The caveat of a plan whose steps `apply` will refuse, whatever the hosts hold and whatever its options are; else none. */
export function findRunbookOnly(way: PlannedWay): readonly Caveat[] {
  const changes = new Map(way.changes.map((change) => [change.host, change]));
  const phases = way.phases.map(({ steps }) =>
    steps.map((step) => buildRunStep(step, changes.get(step.host))),
  );
  const message = findManualSteps(phases.flat(), way) ?? findOneWayStep(phases) ?? findStaticPods(way);
  return message === null ? [] : [{ kind: "runbook-only", message }];
}

function findManualSteps(steps: readonly RunStep[], { strategy }: PlannedWay): string | null {
  const found = steps.flatMap((step) => findMixedManualSteps(step, strategy) ?? []);
  return found[0] === undefined ? null : sayAhead.handwork(found.length, found[0]);
}

function findStaticPods({ changes, strategy }: PlannedWay): string | null {
  const nodes = changes.map(({ stages }) => factsOfService(stages[0]?.owners?.service));
  const keepsRunning = nodes.some(({ units, embedsControlPlane }) => units !== null && !embedsControlPlane);
  return keepsRunning && strategy !== "live" ? sayAhead.staticPods(strategy) : null;
}

function findOneWayStep(phases: readonly (readonly RunStep[])[]): string | null {
  for (const [index, steps] of phases.entries()) {
    const found = steps.find(({ isManual, lacksRollback }) => !isManual && lacksRollback);
    if (found !== undefined) return sayAhead.noWayBack(found.host, index + 1);
  }
  return null;
}
