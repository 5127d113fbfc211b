import { type CommandWords, isRestart, type Operation } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import { beginsToWait, lastRestartOf, moveOf, nodeAddressesAt } from "./node-moves.js";
import { kernelCommands } from "./run-commands.js";

/** One step of a node, in one direction. */
export interface NodeStep {
  readonly change: HostChange;
  readonly unit: string;
  /** The stage that the host is in when the commands have run. */
  readonly target: number;
  /** The step has the host's last restart, and files of its unit change. */
  readonly writesFiles: boolean;
  /** Members by their addresses, in the order in which they are offered etcd's leadership; none where the host has no member, or the only one. */
  readonly heirs: readonly string[];
  /** Links and their MTUs: the first pair for the time of the restart, the others behind it; none where the restart takes the link as it is. */
  readonly mtus: readonly string[];
}

/**
 * Takes out the MTU that flannel's link has for a restart alone, and those that are set again behind it. They go into the command of the
 * restart, which sets them also when it fails, and when a way back was cut off and runs again.
 */
export function splitStartMtus(all: readonly Operation[]): {
  readonly operations: readonly Operation[];
  readonly mtus: readonly string[];
} {
  const at = all.findLastIndex(isRestart);
  const end = all.findIndex(({ kind }, index) => index > at && kind !== "link-mtu");
  const around = [all[at - 1], ...all.slice(at + 1, end < 0 ? undefined : end)];
  const sets = around.flatMap((each) => (each?.kind === "link-mtu" ? [each] : []));
  const [aside, ...again] = sets;
  if (aside !== all[at - 1] || !again.some(({ link }) => link === aside?.link))
    return { operations: all, mtus: [] };
  return {
    operations: all.toSpliced(at + 1, again.length).toSpliced(at - 1, 1),
    mtus: sets.flatMap(({ link, mtu }) => [link, String(mtu)]),
  };
}

/**
 * What the host program is told for the operations of a step. What needs a quorum stands where the
 * member has one, whatever the network does in between: a second peer URL and the hand-over before all else, a single URL behind it.
 */
export function nodeCommands(operations: readonly Operation[], step: NodeStep): readonly CommandWords[] {
  const { unit, heirs } = step;
  const urls = operations.flatMap((each) => (each.kind === "etcd-urls" ? [urlsCommand(each, unit)] : []));
  const handsOver = heirs.length > 0 && operations.some(isRestart);
  return [
    ...urls.filter(namesBoth),
    // It changes nothing, but from here on a start may bring the new back end: so the way back restarts the unit.
    ...(operations.some(beginsToWait) ? [["node-settings", unit] as const] : []),
    ...(handsOver ? [["etcd-hand-over", unit, ...heirs] as const] : []),
    ...operations.flatMap((each) => (isRestart(each) ? restartCommands(step) : kernelCommands(each))),
    ...urls.filter((words) => !namesBoth(words)),
  ];
}

/** Puts the file of ours among the unit's settings as a stage has it; nothing for a node that never has one. */
export function settingsCommands(change: HostChange, unit: string, stage: number): readonly CommandWords[] {
  if (change.stages.every((_, each) => settingsAt(change, each).length === 0)) return [];
  return [["node-settings", unit, ...settingsAt(change, stage)]];
}

function urlsCommand(
  { oldIp, newIp, names }: Extract<Operation, { kind: "etcd-urls" }>,
  unit: string,
): CommandWords {
  return ["etcd-urls", unit, ...{ old: [oldIp], both: [oldIp, newIp], new: [newIp] }[names].map(formatIPv4)];
}

function namesBoth(words: CommandWords): boolean {
  return words.length === 4;
}

function restartCommands({ change, unit, target, writesFiles, mtus }: NodeStep): readonly CommandWords[] {
  const names = certifiedAt(change, target);
  return [
    ...(writesFiles ? [["node-files", target >= lastRestartOf(change) ? "new" : "old"] as const] : []),
    ...settingsCommands(change, unit, target),
    ["node-restart", unit, ...mtus],
    ...(names.length === 0 ? [] : [["etcd-certified", unit, ...names] as const]),
  ];
}

/** `node-ip`, then `tls-san`; nothing before the first restart, and where the node keeps its address and its certificates. */
function settingsAt(change: HostChange, stage: number): readonly string[] {
  const settings = change.stages[stage]?.owners?.settings;
  const names = [...certifiedAt(change, stage), ...(settings?.kind === "endpoint" ? settings.earlySans : [])];
  const hasMoved = moveOf(change) !== null && stage >= lastRestartOf(change);
  return names.length > 0 || hasMoved ? [nodeAddressesAt(change, stage).address, ...names] : [];
}

function certifiedAt({ operations }: HostChange, stage: number): readonly string[] {
  return operations
    .slice(0, stage)
    .flatMap((each) => (each.kind === "etcd-certificates" ? [each.oldIp, each.newIp].map(formatIPv4) : []));
}
