import type { HostStep, PersistItem } from "#apply/engine/index.js";
import {
  type CommandWords,
  err,
  type Failure,
  factsOfService,
  holdsIp,
  ok,
  type Result,
  rowOf,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { guardedStepsOf, type RunStep } from "#plan/file/index.js";
import {
  type Action,
  drivenUnitOf,
  findPodResize,
  findReorderedLink,
  lastRestartOf,
} from "#plan/steps/index.js";
import { listHolderLosses } from "#plan/story/index.js";
import { findHeirs } from "./cluster-batches.js";
import { kernelCommands, nodeCommands, settingsCommands } from "./cluster-commands.js";
import { resizeAgain } from "./flannel-commands.js";
import { kubeadmCommands, withResetConnections } from "./kubeadm-commands.js";
import { findGatewayCheck } from "./lease-commands.js";
import { say } from "./messages.js";
import { endpointCommands, holderIn, withRenumberedVip } from "./new-vip.js";
import { movesOf } from "./node-moves.js";
import type { ReadyPlan } from "./ready-plan.js";

/** One step of a plan with its place in it. */
export interface PlacedStep {
  readonly step: RunStep;
  /** Of its phase, from 0. */
  readonly index: number;
  /** All that is written to its host. */
  readonly persist: readonly PersistItem[];
  /** The store path of its host's new NixOS system. */
  readonly system?: string | undefined;
  /** Nodes restart in the run, so a host must come back from a reboot as the steps so far have left it. */
  readonly outlivesBoot: boolean;
  /** The change is not meant to survive a reboot. */
  readonly isTemporary: boolean;
  readonly skipsSnapshot: boolean;
}

/**
 * The forward and rollback commands and the files of one step of a host with a login. For a manual step, the host still gets its
 * files.
 */
export function buildHostStep(ready: ReadyPlan, placed: PlacedStep): Result<HostStep, Failure> {
  const { step, index, persist } = placed;
  const { host, change, forward, rollback } = step;
  const early = persist.filter((item) => isEarly(item, step));
  const late =
    step.toStage === change.operations.length ? persist.filter((item) => !early.includes(item)) : [];
  if (step.isManual) return ok({ host, forward: ipv6Of(forward), revert: ipv6Of(rollback), persist: late });
  if (step.lacksRollback) return err(say.noWayBack(host, index + 1));
  const closing = ready.plan.strategy === "full-stop" ? { forward: [], revert: [] } : closingOf(step);
  const isLast =
    step.toStage === change.operations.length &&
    !guardedStepsOf(ready.plan).some((each) => each.host === host);
  const repeated: readonly CommandWords[] = placed.outlivesBoot && !isLast ? [["repeat-at-boot"]] : [];
  const handOver = handsOver(ready, placed) ? withHandOver : (same: readonly CommandWords[]) => same;
  const built = {
    host,
    forward: [
      ...leaseChecksOf(ready, placed),
      ...keepOwnAddressFirst(step),
      ...handOver(commandsOf(ready, placed, "there")),
      ...closing.forward,
      ...repeated,
      ...ipv6Of(forward),
    ],
    revert: [...closing.revert, ...handOver(commandsOf(ready, placed, "back")), ...ipv6Of(rollback)],
    persist: [...(step.hasLastRestart ? early : []), ...late],
    ...(step.isWaiting && { isWaiting: true as const }),
    ...releasedIn(step),
    ...endedPodRouteIn(step),
    ...holderIn(ready, step),
  };
  return ok(withRenumberedVip(ready, withResetConnections(built, step)));
}

/** A new gateway that is in no file lasts only if a lease provides it. A fix restores what the host had. */
function leaseChecksOf({ plan }: ReadyPlan, { step, isTemporary }: PlacedStep): readonly CommandWords[] {
  if (isTemporary || plan.fix !== undefined || step.fromStage > 0) return [];
  const check = plan.files.some(({ host }) => host === step.host)
    ? null
    : findGatewayCheck(step.change.stages);
  return check === null ? [] : [check];
}

/** It holds for the rollback too. */
function keepOwnAddressFirst({ change, fromStage, toStage }: RunStep): readonly CommandWords[] {
  const start = change.stages[fromStage];
  const link = start && findReorderedLink(start, change.operations.slice(fromStage, toStage));
  return link ? [["own-address-first", link]] : [];
}

function handsOver({ plan, steps, states }: ReadyPlan, { step, index }: PlacedStep): boolean {
  if (step.change.stages[0]?.elected === undefined) return false;
  const phase = { steps: steps[index] ?? [], guarded: [], isTrial: plan.phases[index]?.isTrial === true };
  const losses = listHolderLosses({ ...plan, ends: { before: states[0] } }, phase);
  return losses.some(({ host, outcome }) => host === step.host && outcome === "handed-over");
}

/** It comes before an address is touched, but after etcd's hand-over, which may refuse the step. */
function withHandOver(commands: readonly CommandWords[]): readonly CommandWords[] {
  const place = commands.findIndex(([name]) => name === "etcd-hand-over") + 1;
  return commands.toSpliced(place, 0, ["kubeadm-handover"]);
}

type Way = "there" | "back";

function commandsOf(ready: ReadyPlan, placed: PlacedStep, way: Way): readonly CommandWords[] {
  const { host, change, forward, rollback, fromStage, toStage } = placed.step;
  const [actions, start, target] =
    way === "there" ? [forward, fromStage, toStage] : [rollback, toStage, fromStage];
  const unit = drivenUnitOf(change);
  if (unit === null) return actions.filter(({ operation }) => operation !== null).flatMap(kernelCommands);
  if (factsOfService(unit).storesAddresses && change.stages[0]?.owners?.settings?.kind === "endpoint")
    return endpointCommands(ready, actions);
  const heirs = actions.some(({ kind }) => kind === "service")
    ? findHeirs(ready, { host, index: placed.index, way })
    : [];
  const moves = change.stages[0]?.owners?.moves;
  if (moves !== undefined)
    return kubeadmCommands(placed.step, { ...placed, moves, unit, heirs, isBack: way === "back" });
  const configure = placed.step.hasLastRestart ? configureCommands(placed, unit, way) : [];
  const [from, to] = [change.stages[start], change.stages[target]];
  const pods = from && to && findPodResize(from, to.links);
  return [
    ...(from && to ? resizeAgain(from, to) : []),
    ...nodeCommands(actions, { change, unit, target, configure, heirs, strategy: ready.plan.strategy }),
    ...(pods ? [["node-pods", unit, String(pods.mtu), ...pods.links] as const] : []),
  ];
}

function configureCommands(
  { step, persist, system }: PlacedStep,
  unit: string,
  way: Way,
): readonly CommandWords[] {
  const files: readonly CommandWords[] = persist.some((item) => "isEarly" in item)
    ? [["node-files", way === "there" ? "new" : "old"]]
    : [];
  if (step.system === undefined || system === undefined) return files;
  return [
    ...files,
    [step.system === "whole" ? "node-system" : "node-unit", unit, way === "there" ? system : "old"],
  ];
}

/** The IPv6 commands of an older plan, which have no operations. */
function ipv6Of(actions: readonly Action[]): readonly CommandWords[] {
  return actions.filter(({ operation }) => operation === null).flatMap(kernelCommands);
}

/** Whether an item is written by the step with the last restart, and not with the last step of its host. */
function isEarly(item: PersistItem, { system }: RunStep): boolean {
  return "isEarly" in item || (item.kind === "nixos-system" && system === "whole");
}

/** After the last step the host's own files are complete, so our file is removed. */
function closingOf(step: RunStep): Pick<HostStep, "forward" | "revert"> {
  const { change } = step;
  const unit = drivenUnitOf(change);
  if (unit === null || factsOfService(unit).program === null || step.toStage < change.operations.length)
    return { forward: [], revert: [] };
  const hasRestartedBefore = lastRestartOf(change) <= step.fromStage;
  return {
    forward: settingsCommands(change, unit, 0),
    revert: hasRestartedBefore ? settingsCommands(change, unit, step.fromStage) : [],
  };
}

/** The node's old addresses, if they are removed after the node has left them. */
function releasedIn({ change, fromStage, toStage }: RunStep): Pick<HostStep, "released"> {
  const [start, end] = [change.stages[fromStage], change.stages[toStage]];
  if (start === undefined || end === undefined || lastRestartOf(change) > fromStage) return {};
  const gone = movesOf(change).filter(({ oldIp }) => holdsIp(start, oldIp) && !holdsIp(end, oldIp));
  return gone.length === 0 ? {} : { released: gone.map(({ oldIp }) => formatIp(oldIp)) };
}

/** The way by which other nodes reached its pods, if its address is removed after flannel's pod has left it. */
function endedPodRouteIn({ change, fromStage, toStage }: RunStep): Pick<HostStep, "endedPodRoute"> {
  const [first, start, end] = [change.stages[0], change.stages[fromStage], change.stages[toStage]];
  const row = first?.owners?.flannelPod && first.overlay && rowOf(first.overlay.table, first.id);
  if (!row || !start || !end || lastRestartOf(change) > fromStage) return {};
  if (!holdsIp(start, row.address) || holdsIp(end, row.address)) return {};
  return { endedPodRoute: { to: formatIp(row.subnet.address), via: formatIp(row.address) } };
}
