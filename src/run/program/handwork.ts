import { type HostId, hostId, isDevice, type Snapshot } from "#model/index.js";
import { isWiringHost } from "#plan/index.js";
import type { PlanFilePhase } from "#plan-file/index.js";
import type { Handwork } from "#rollout/index.js";
import { expectCells, type MeasuredPair } from "./expected-cells.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Whether a person does the steps of a host of the model: it is a device, or a part of the wiring. */
export function isOfPerson({ hosts }: Snapshot, id: HostId): boolean {
  const host = hosts.get(id);
  return isWiringHost(id) || (host !== undefined && isDevice(host));
}

/** What a person does in a phase of a plan, in the plan's own words, and what is measured when it is done; null where there is nothing. */
export function findHandwork(
  ready: ReadyPlan,
  index: number,
  pairs: readonly MeasuredPair[],
): Handwork | null {
  const {
    plan,
    states: [before],
  } = ready;
  const steps = (plan.phases[index]?.steps ?? []).filter(({ host }) => isOfPerson(before, hostId(host)));
  if (steps.length === 0) return null;
  return {
    hosts: steps.map(({ host }) => hostId(host)),
    steps: steps.flatMap(({ operations }) => operations.map(({ command }) => sentence(command))),
    undo: steps.toReversed().flatMap(({ revert }) => revert.map(sentence)),
    expected: expectCells(afterHandwork(ready, index), pairs),
  };
}

/** The network when the person has done their part of a phase, and no host has yet. */
export function afterHandwork({ phases, changes, states }: ReadyPlan, index: number): Snapshot {
  const [before] = states;
  const state = states[index] ?? before;
  const moved = (phases[index]?.steps ?? []).flatMap(({ host, toStage }) => {
    const stage = isOfPerson(before, host) ? changes.get(host)?.stages[toStage] : undefined;
    return stage === undefined ? [] : [[host, stage] as const];
  });
  return { ...state, hosts: new Map([...state.hosts, ...moved]) };
}

/** A line of a plan without the mark that keeps a shell from running it. */
function sentence(command: PlanFilePhase["steps"][number]["revert"][number]): string {
  const text = command.replace(/^# by hand: /, "");
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
