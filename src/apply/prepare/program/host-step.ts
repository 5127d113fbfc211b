import type { HostStep, PersistItem } from "#apply/engine/index.js";
import { holdsTarget } from "#model/difference/index.js";
import {
  type CommandWords,
  err,
  type Failure,
  isRestart,
  type Operation,
  ok,
  type Result,
} from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { revertOperations } from "#plan/planner/index.js";
import type { HostChange, Step } from "#plan/search/index.js";
import { nodeCommands, settingsCommands, splitStartMtus } from "./cluster-commands.js";
import { findHeirs } from "./cluster-turns.js";
import { say } from "./messages.js";
import { drivenUnitOf, lastRestartOf, moveOf } from "./node-moves.js";
import type { ReadyPlan } from "./ready-plan.js";
import { kernelCommands } from "./run-commands.js";

/** One step of a plan with its place in it. */
export interface PlacedStep {
  readonly step: Step;
  /** Of its phase, from 0. */
  readonly index: number;
  /** All that is written to its host. */
  readonly persist: readonly PersistItem[];
  /** Nodes restart in the run, so that a host has to come back from a boot as the steps so far have left it. */
  readonly outlivesBoot: boolean;
}

/** The commands of one step of a host that is logged in to, there and back, and the files that its unit starts with. */
export function buildHostStep(ready: ReadyPlan, placed: PlacedStep): Result<HostStep, Failure> {
  const { host, fromStage, toStage } = placed.step;
  const change = ready.changes.get(host);
  if (change === undefined) throw new RangeError(`a step of \`${host}\`, which does not change`);
  const there = change.operations.slice(fromStage, toStage);
  const back = revertOperations(change.stages.slice(fromStage, toStage + 1));
  if (lacksWayBack(placed.step, change)) return err(say.noWayBack(host, placed.index + 1));
  const restart = lastRestartOf(change);
  const early = fromStage < restart && restart <= toStage ? placed.persist.filter(isEarly) : [];
  const commandsOf = (operations: readonly Operation[], way: "there" | "back"): readonly CommandWords[] => {
    const unit = drivenUnitOf(change);
    if (unit === null) return operations.flatMap(kernelCommands);
    const target = way === "there" ? toStage : fromStage;
    const heirs = operations.some(isRestart) ? findHeirs(ready, { host, index: placed.index, way }) : [];
    const writesFiles = early.length > 0;
    const { operations: rest, mtus } = splitStartMtus(operations);
    return nodeCommands(inOrderOfRun(rest, ready), { change, unit, target, writesFiles, heirs, mtus });
  };
  const closing = closingOf(change, placed);
  return ok({
    host,
    forward: [...commandsOf(there, "there"), ...closing.forward],
    revert: [...closing.revert, ...commandsOf(back, "back")],
    persist: early,
    ...releasedIn(change, placed.step),
  });
}

/** Whether a step changes its host by commands, and no commands take that back. */
export function lacksWayBack({ fromStage, toStage }: Step, { stages, operations }: HostChange): boolean {
  if (revertOperations(stages.slice(fromStage, toStage + 1)).length > 0) return false;
  const [first, last] = [stages[fromStage], stages[toStage]];
  const isLost = first !== undefined && last !== undefined && !holdsTarget(last, first);
  const there = operations.slice(fromStage, toStage);
  return isLost && there.some((each) => isRestart(each) || kernelCommands(each).length > 0);
}

/** A member that may be cut off in the midst of its step restarts when its network is whole again: else it would never be ready. */
function inOrderOfRun(operations: readonly Operation[], { plan }: ReadyPlan): readonly Operation[] {
  if (plan.strategy === "live") return operations;
  return [...operations.filter((each) => !isRestart(each)), ...operations.filter(isRestart).slice(-1)];
}

/** Whether a file is written by a restart, and not with the last step of its host. */
export function isEarly(item: PersistItem): boolean {
  return "isEarly" in item;
}

/** With the last step the host's own files say all: the file of ours goes, and no boot has to repeat anything. */
function closingOf(
  change: HostChange,
  { step, outlivesBoot }: PlacedStep,
): Pick<HostStep, "forward" | "revert"> {
  if (step.toStage < change.operations.length)
    return { forward: outlivesBoot ? [["repeat-at-boot"]] : [], revert: [] };
  const unit = drivenUnitOf(change);
  if (unit === null) return { forward: [], revert: [] };
  const hasRestartedBefore = lastRestartOf(change) <= step.fromStage;
  return {
    forward: settingsCommands(change, unit, 0),
    revert: hasRestartedBefore ? settingsCommands(change, unit, step.fromStage) : [],
  };
}

/** The node's old address, where it goes after the node has left it. */
function releasedIn(change: HostChange, { fromStage, toStage }: Step): Pick<HostStep, "released"> {
  const old = lastRestartOf(change) <= fromStage ? moveOf(change)?.from : undefined;
  const holds = (stage: number): boolean =>
    change.stages[stage]?.addresses.some(({ ip }) => formatIPv4(ip) === old) === true;
  return old !== undefined && holds(fromStage) && !holds(toStage) ? { released: [old] } : {};
}
