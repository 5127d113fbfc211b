import { holdsTarget } from "#model/difference/index.js";
import { type Host, type HostId, isDevice, isRestart, type Operation } from "#model/index.js";
import { revertOperations } from "#plan/planner/index.js";
import { type HostChange, isWiringHost, type Step, type Strategy, wiringPartOf } from "#plan/search/index.js";
import {
  type Action,
  actionsOf,
  drivenUnitOf,
  findSecondRestart,
  findSystemPart,
  holderOf,
  isOfNode,
  lastRestartOf,
  type NodeStart,
  shellAction,
} from "#plan/steps/index.js";
import { listReleasedSteps } from "./released-ipv6.js";
import type { Ways } from "./replay.js";
import type { PlanFile } from "./schema.js";
import type { TemporaryMark } from "./temporary-setting-marks.js";

/** An action, with the temporary setting that it adds or removes. */
export type MarkedAction = Action & { readonly helper?: TemporaryMark | undefined };

/** What is done to one host in one phase. `apply` makes commands for the host program from it, and the runbook prints it. */
export interface RunStep extends Step {
  readonly change: HostChange;
  /** Only a `host` has a login. */
  readonly place: "host" | "device" | "switch";
  readonly forward: readonly MarkedAction[];
  readonly rollback: readonly Action[];
  /** `apply` leaves all its operations to the operator. */
  readonly isManual: boolean;
  /** It changes the host, and no commands undo that. */
  readonly lacksRollback: boolean;
  /** The node restarts for the last time, so its new files are written first. */
  readonly hasLastRestart: boolean;
  /** `rolling-stop` does not stop this node: its restart is its stop, and its etcd member must run to get new peer URLs. */
  readonly keepsRunning: boolean;
  /** Only in older plans: the host is between two steps of its own, and only moves its IPv6 with the others. It is not stopped for that. */
  readonly isWaiting?: true;
  /** How much of a new NixOS system the last restart of its host needs. */
  readonly system?: NodeStart["system"];
}

/** The steps of each phase, from the plan's operations alone. The IPv6 commands of an older plan come last in both directions. */
export function listRunSteps(plan: PlanFile, ways: Ways): readonly (readonly RunStep[])[] {
  const rebuilt = new Set(plan.files.flatMap(({ host, dialect }) => (dialect === "nixos" ? host : [])));
  const guarded = new Set(plan.guarded?.batches.flat().map(({ host }) => host));
  const startOf = ({ host, change }: RunStep): NodeStart => {
    const part = rebuilt.has(host) ? findSystemPart(change) : undefined;
    // What is not proved about a system must wait for its guarded step.
    return { system: part && guarded.has(host) ? "unit" : part, isDeferred: plan.strategy === "full-stop" };
  };
  const phases = ways.phases.map(({ steps }, index) =>
    steps
      .map((step, position) =>
        buildRunStep(step, ways.changes.get(step.host), plan.phases[index]?.steps[position]?.operations),
      )
      .map((step) => withStart(step, startOf(step))),
  );
  for (const { host, index, forward, revert } of listReleasedSteps(plan)) {
    const steps = phases[index] ?? [];
    const at = steps.findIndex((step) => step.host === host);
    const step = steps[at] ?? buildWaitingStep(host, index, ways);
    steps[at < 0 ? steps.length : at] = {
      ...step,
      forward: [...step.forward, ...forward.map(({ words }) => shellAction(words))],
      rollback: [...step.rollback, ...revert.map(({ words }) => shellAction(words))],
    };
  }
  return phases;
}

/** A step without operations. */
function buildWaitingStep(host: HostId, index: number, { changes, phases }: Ways): RunStep {
  const earlier = phases.slice(0, index).flatMap(({ steps }) => steps);
  const stage = earlier.findLast((each) => each.host === host)?.toStage ?? 0;
  const step = { host, fromStage: stage, toStage: stage };
  return stage === 0 ? buildRunStep(step) : { ...buildRunStep(step, changes.get(host)), isWaiting: true };
}

function withStart(step: RunStep, { system, isDeferred }: NodeStart): RunStep {
  if (system === undefined && !isDeferred) return step;
  const start = { system: step.hasLastRestart ? system : undefined, isDeferred };
  const mark = (action: MarkedAction): MarkedAction =>
    action.kind === "service" && isRestart(action.operation) ? { ...action, start } : action;
  return { ...step, system, forward: step.forward.map(mark), rollback: step.rollback.map(mark) };
}

/** One step. `change` is missing for a host that has no operations. */
export function buildRunStep(
  step: Step,
  change: HostChange = { host: step.host, stages: [], operations: [] },
  marks: readonly { readonly helper?: TemporaryMark }[] = [],
): RunStep {
  const { host, fromStage, toStage } = step;
  const operations = change.operations.slice(fromStage, toStage);
  const stages = change.stages.slice(fromStage, toStage + 1);
  const [first, last] = [stages[0], stages.at(-1)];
  const forward = first === undefined ? [] : actionsOf(first, operations);
  const rollback = last === undefined ? [] : actionsOf(last, revertOperations(stages));
  const place = placeOf(host, first);
  const restart = lastRestartOf(change);
  return {
    ...step,
    change,
    place,
    forward: [
      ...forward.map((action, index) => ({ ...action, helper: marks[index]?.helper })),
      ...findSecondRestart(change, step, "forward"),
    ],
    rollback: rollback.length === 0 ? [] : [...rollback, ...findSecondRestart(change, step, "rollback")],
    isManual: place !== "host" || operations.some((each) => needsOperator(each, change)),
    lacksRollback: rollback.length === 0 && forward.some(isCommanded) && changesState(first, last),
    hasLastRestart: fromStage < restart && restart <= toStage,
    keepsRunning: change.operations.some(isOfNode),
  };
}

/**
 * Tells whether a cluster member is stopped while these steps are applied or rolled back. `rolling-stop` stops a member that gets commands,
 * or whose switch port moves. `alsoChanged` names hosts that the caller changes in other ways, such as by writing files.
 */
export function stopsFor(
  strategy: Strategy | null,
  steps: readonly RunStep[],
  alsoChanged: readonly HostId[] = [],
): (member: HostId) => boolean {
  if (strategy !== "rolling-stop") return () => strategy === "full-stop";
  const commanded = steps.flatMap(({ host, isManual, isWaiting }) => (isManual || isWaiting ? [] : host));
  const stopped = new Set([...alsoChanged, ...commanded]);
  for (const { host, keepsRunning } of steps) if (keepsRunning) stopped.delete(host);
  for (const part of steps.map(({ host }) => wiringPartOf(host)))
    if (part?.kind === "port") stopped.add(part.host);
  return (member) => stopped.has(member);
}

/** The order of the steps of a phase. Manual steps come first, and are rolled back last and in reverse. */
export function orderSteps(steps: readonly RunStep[], direction: "forward" | "rollback"): readonly RunStep[] {
  const manual = steps.filter(({ isManual }) => isManual);
  const others = steps.filter(({ isManual }) => !isManual);
  return direction === "forward" ? [...manual, ...others] : [...others, ...manual.toReversed()];
}

/** Where the steps of a host of the model are done. */
export function placeOf(id: HostId, state: Host | undefined): RunStep["place"] {
  if (isWiringHost(id)) return "switch";
  return state !== undefined && isDevice(state) ? "device" : "host";
}

/** The host program does not start every holder, and does not control every node. */
function needsOperator(operation: Operation, change: HostChange): boolean {
  const holder = holderOf(operation);
  if (holder !== null) return !holder.isAutomatic;
  return isOfNode(operation) && drivenUnitOf(change) === null;
}

function isCommanded({ kind, operation }: Action): boolean {
  return kind === "shell" || (operation !== null && isRestart(operation));
}

function changesState(first: Host | undefined, last: Host | undefined): boolean {
  return first !== undefined && last !== undefined && !holdsTarget(last, first);
}
