import type { Handwork } from "#apply/engine/index.js";
import { type HostId, isDevice, type Snapshot } from "#model/index.js";
import { capitalize } from "#model/text/index.js";
import type { RunStep } from "#plan/file/index.js";
import { isWiringHost, type Step } from "#plan/search/index.js";
import { type Action, instructionOf } from "#plan/steps/index.js";
import { expectCells, type MeasuredPair } from "./expected-cells.js";
import type { ReadyPlan } from "./ready-plan.js";
import { isLeftToPerson } from "./run-commands.js";

/** Whether a person does the steps of a host of the model: it is a device, or a part of the wiring. */
export function isOfPerson({ hosts }: Snapshot, id: HostId): boolean {
  const host = hosts.get(id);
  return isWiringHost(id) || (host !== undefined && isDevice(host));
}

/** Whether a person does one step: all of a device or of the wiring, and those of a node that the host program cannot drive. */
export function isByHand({ states, changes }: ReadyPlan, step: Step): boolean {
  const change = changes.get(step.host);
  return isOfPerson(states[0], step.host) || (change !== undefined && isLeftToPerson(step, change));
}

/** What a person does in a phase of a plan, and what is measured when it is done; null where there is nothing. */
export function findHandwork(
  ready: ReadyPlan,
  index: number,
  pairs: readonly MeasuredPair[],
): Handwork | null {
  const hosts = (ready.phases[index]?.steps ?? []).flatMap((step) =>
    isByHand(ready, step) ? step.host : [],
  );
  const steps = (ready.steps[index] ?? []).filter(({ host }) => hosts.includes(host));
  if (steps.length === 0) return null;
  return {
    hosts,
    steps: steps.flatMap((step) => instruct(step, step.forward)),
    undo: steps.toReversed().flatMap((step) => instruct(step, step.rollback)),
    expected: expectCells(afterHandwork(ready, index), pairs),
  };
}

/** The network when the person has done their part of a phase, and no host has yet. */
export function afterHandwork(ready: ReadyPlan, index: number): Snapshot {
  const { phases, changes, states } = ready;
  const [before] = states;
  const state = states[index] ?? before;
  const moved = (phases[index]?.steps ?? []).flatMap((step) => {
    const { host, toStage } = step;
    const stage = isByHand(ready, step) ? changes.get(host)?.stages[toStage] : undefined;
    return stage === undefined ? [] : [[host, stage] as const];
  });
  return { ...state, hosts: new Map([...state.hosts, ...moved]) };
}

/** Without the IPv6 commands, which the host runs itself. */
function instruct({ host, place }: RunStep, actions: readonly Action[]): readonly string[] {
  return actions
    .filter(({ operation }) => operation !== null)
    .map(instructionOf)
    .map((text) => (place === "host" ? `On \`${host}\`: ${text}.` : `${capitalize(text)}.`));
}
