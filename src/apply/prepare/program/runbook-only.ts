import type { Snapshot } from "#model/index.js";
import type { Caveat, ChangedFile } from "#plan/file/index.js";
import type { HostChange, Phase, Step, Strategy } from "#plan/search/index.js";
import { needsNewFlags } from "./find-persist.js";
import { isOfPerson } from "./handwork.js";
import { lacksWayBack } from "./host-step.js";
import { sayAhead } from "./messages.js";
import { needsSystem } from "./persist-items.js";
import { findMixedHandwork, isLeftToPerson } from "./run-commands.js";

/** The way of a plan, as it was found or as its file was replayed. */
export interface PlannedWay {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
  readonly strategy: Strategy;
  readonly files: readonly ChangedFile[];
}

interface StepOfChange {
  readonly step: Step;
  readonly change: HostChange;
  /** From 1. */
  readonly phase: number;
}

/** The caveat of a plan whose steps `apply` will refuse, whatever the hosts hold and whatever its options are; else none. */
export function findRunbookOnly(way: PlannedWay): readonly Caveat[] {
  const changes = new Map(way.changes.map((change) => [change.host, change]));
  const steps = way.phases.flatMap((phase, index) =>
    phase.steps.flatMap((step) => {
      const change = changes.get(step.host);
      return change === undefined ? [] : [{ step, change, phase: index + 1 }];
    }),
  );
  const message = findHandwork(steps, way) ?? findNewFlags(way) ?? findOneWayStep(steps, way);
  return message === null ? [] : [{ kind: "runbook-only", message }];
}

function findHandwork(steps: readonly StepOfChange[], { strategy }: PlannedWay): string | null {
  const found = steps.flatMap(({ step, change }) => findMixedHandwork(step, change, strategy) ?? []);
  return found[0] === undefined ? null : sayAhead.handwork(found.length, found[0]);
}

function findNewFlags({ changes, files }: PlannedWay): string | null {
  const found = changes.find(
    (change) => needsNewFlags(change) && needsSystem(files.filter(({ host }) => host === change.host)),
  );
  return found === undefined ? null : sayAhead.flagsInSystem(found.host);
}

function findOneWayStep(steps: readonly StepOfChange[], { before }: PlannedWay): string | null {
  const found = steps.find(
    ({ step, change }) =>
      !isOfPerson(before, step.host) && !isLeftToPerson(step, change) && lacksWayBack(step, change),
  );
  return found === undefined ? null : sayAhead.noWayBack(found.step.host, found.phase);
}
