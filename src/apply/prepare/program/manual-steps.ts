import type { HostStep, ManualSteps } from "#apply/engine/index.js";
import type { HostId, Snapshot } from "#model/index.js";
import { hostsOfQuorum } from "#model/quorum/index.js";
import { capitalize } from "#model/text/index.js";
import { orderSteps, placeOf, type RunStep } from "#plan/file/index.js";
import {
  type Action,
  describeSwitchStep,
  instructionOf,
  isDuringTurn,
  renderQuorumPhase,
  type SwitchStep,
} from "#plan/steps/index.js";
import { expectCells, type GatePair } from "./expected-cells.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Whether the steps of a host in the model are manual: it is a device, or part of the wiring. */
export function isOfPerson({ hosts }: Snapshot, id: HostId): boolean {
  return placeOf(id, hosts.get(id)) !== "host";
}

/** The manual steps of a phase, and what is measured after them; null if there are none. */
export function findManualSteps(
  ready: ReadyPlan,
  index: number,
  pairs: readonly GatePair[],
): ManualSteps | null {
  const steps = (ready.steps[index] ?? []).filter(({ isManual }) => isManual);
  const members = (ready.plan.quorums ?? [])
    .filter(({ movesIn }) => movesIn === index + 1)
    .flatMap(hostsOfQuorum);
  if (steps.length + members.length === 0) return null;
  return {
    hosts: [...new Set([...members, ...steps.map(({ host }) => host)])],
    steps: [
      ...renderQuorumPhase(ready.plan, index + 1, "forward"),
      ...orderSteps(steps, "forward").flatMap((step) => instruct(step, step.forward)),
    ],
    undo: [
      ...orderSteps(steps, "rollback").flatMap((step) => instruct(step, step.rollback)),
      ...renderQuorumPhase(ready.plan, index + 1, "rollback"),
    ],
    expected: expectCells(afterManualSteps(ready, index), pairs),
  };
}

/** The network after the manual steps of a phase, before any host has done its part. */
export function afterManualSteps({ steps, changes, states }: ReadyPlan, index: number): Snapshot {
  const state = states[index] ?? states[0];
  const moved = (steps[index] ?? []).flatMap(({ host, toStage, isManual }) => {
    const stage = isManual ? changes.get(host)?.stages[toStage] : undefined;
    return stage === undefined ? [] : [[host, stage] as const];
  });
  return { ...state, hosts: new Map([...state.hosts, ...moved]) };
}

/** Without the IPv6 commands of an older plan, which the host runs itself. */
function instruct({ host, place }: RunStep, actions: readonly Action[]): readonly string[] {
  return actions
    .filter(({ operation }) => operation !== null)
    .map(instructionOf)
    .map((text) => (place === "host" ? `On \`${host}\`: ${text}.` : `${capitalize(text)}.`));
}

/** A host's step, with what the operator must do at the switch during it. */
export function withSwitchTurn(step: HostStep, phase: number, all: readonly SwitchStep[] = []): HostStep {
  const own = all.filter(
    (each) => isDuringTurn(each) && each.beforePhase === phase && each.ports[0]?.host === step.host,
  );
  const word = (direction: "do" | "undo"): readonly string[] =>
    own.map((each) => `${capitalize(describeSwitchStep(each, direction))}.`);
  return own.length === 0 ? step : { ...step, atSwitch: { there: word("do"), back: word("undo") } };
}
