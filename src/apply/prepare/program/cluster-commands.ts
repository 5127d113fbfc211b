import { internalIps } from "#apply/engine/index.js";
import {
  type CommandWords,
  FLANNEL_POD,
  isRestart,
  needsFiles,
  type Operation,
  restartsNode,
  settingKind,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { HostChange, Strategy } from "#plan/search/index.js";
import {
  type Action,
  findStartMtus,
  inRunOrder,
  isRenewal,
  lastRestartOf,
  podMtuSetBy,
} from "#plan/steps/index.js";
import { flannelCommands, resizeCommand } from "./flannel-commands.js";
import { leaseCommands } from "./lease-commands.js";
import { movesOf, nodeAddressesAt } from "./node-moves.js";

/** One step of a node, in one direction. */
export interface NodeStep {
  readonly change: HostChange;
  readonly unit: string;
  /** The stage that the host is in when the commands have run. */
  readonly target: number;
  /** Puts in place the files or the NixOS system that the unit starts from; empty unless the step has the host's last restart. */
  readonly configure: readonly CommandWords[];
  /** Members by address, in the order in which they are offered etcd's leadership; empty if the host has no member, or the only one. */
  readonly heirs: readonly string[];
  readonly strategy: Strategy | null;
}

/** What the host program is told for a shell action, a lease or the MTU of pods; nothing for what other software does. */
export function kernelCommands(action: Action): readonly CommandWords[] {
  if (action.kind === "service" && isRenewal(action.operation))
    return leaseCommands(action.host.routes, action.operation.expected.routes);
  if (action.operation?.kind === "cutover-begin") return [["cutover-begin"]];
  if (action.operation?.kind === "cutover-end") return [["cutover-end", ...action.operation.links]];
  const ofIpv6 = action.operation?.kind === "ipv6" ? action.operation.operation : null;
  if (ofIpv6?.kind === "address-wait") return [["address-wait", ofIpv6.link, formatIp(ofIpv6.ip)]];
  const pods = podMtuSetBy(action.operation);
  if (pods !== null && action.kind === "service")
    return [resizeCommand(action.host, pods) ?? ["node-cni", String(pods.mtu), pods.bridge]];
  const commands = action.kind === "shell" ? action.commands : [];
  const isPlain = commands.every((words) => words.every((word) => PLAIN_WORD.test(word)));
  if (commands.length < 2 || !isPlain) return commands;
  return [["ip-batch", ...commands.flatMap(([, ...words]) => [...words, ";"])]];
}

/** A word that `ip -batch` reads literally. */
const PLAIN_WORD = /^[\w:./@+-]+$/;

/**
 * What the host program is told for the operations of a step. The hand-over needs a quorum, so it comes before the network changes.
 * MTUs around a restart go into its command, which sets them also when it fails, and when a rollback was cut off and runs again.
 * Under `full-stop` nothing restarts: a server could not start alone, and the run starts all nodes at its end.
 */
export function nodeCommands(actions: readonly Action[], step: NodeStep): readonly CommandWords[] {
  const { unit, heirs, strategy } = step;
  if (strategy === "full-stop")
    return [
      ...actions.filter(({ operation }) => operation !== null).flatMap(kernelCommands),
      ...step.configure,
    ];
  const operations = actions.flatMap(({ operation }) => operation ?? []);
  const [mtus, lastRestart] = [findStartMtus(actions), operations.findLast(restartsNode)];
  const mtuWords = mtus.flatMap(({ link, mtu }) => [link, String(mtu)]);
  const commands = inRunOrder(actions, strategy).flatMap((action) => {
    const { operation } = action;
    if (operation === null || mtus.some((each) => each === operation)) return [];
    if (operation.kind === "etcd-urls") return [urlsCommand(operation, unit)];
    if (!isRestart(operation)) return kernelCommands(action);
    if (!restartsNode(operation)) return [...step.configure, ...flannelCommands(action)];
    const isDue = strategy === "live" || operation === lastRestart;
    return [...(isDue ? restartCommands(step, mtuWords) : []), ...flannelCommands(action)];
  });
  const settings = operations.flatMap((each) =>
    each.kind === "owner-acts" && each.service !== FLANNEL_POD ? (each.settings ?? []) : [],
  );
  const addedUrls = operations.filter((each) => each.kind === "etcd-urls" && each.names === "both").length;
  return [
    ...commands.slice(0, addedUrls),
    ...settings.flatMap((each) => settingKind(each.to).commands(each, unit)),
    ...(heirs.length > 0 && lastRestart !== undefined ? [["etcd-hand-over", unit, ...heirs] as const] : []),
    ...commands.slice(addedUrls),
  ];
}

/** Sets our file among the unit's settings to match a stage; nothing for a node that never has one. */
export function settingsCommands(change: HostChange, unit: string, stage: number): readonly CommandWords[] {
  if (change.stages.every((_, each) => settingsAt(change, each).length === 0)) return [];
  return [["node-settings", unit, ...settingsAt(change, stage)]];
}

/** Sets the peer URLs of the host's etcd member. */
export function urlsCommand(
  { oldIp, newIp, names }: Extract<Operation, { kind: "etcd-urls" }>,
  unit: string,
): CommandWords {
  return ["etcd-urls", unit, ...{ old: [oldIp], both: [oldIp, newIp], new: [newIp] }[names].map(formatIp)];
}

function restartCommands(
  { change, unit, target, configure }: NodeStep,
  mtus: readonly string[],
): readonly CommandWords[] {
  const names = certifiedAt(change, target);
  return [
    ...configure,
    ...settingsCommands(change, unit, target),
    ["node-restart", unit, ...mtus],
    ...(names.length === 0 ? [] : [["etcd-certified", unit, ...names] as const]),
  ];
}

/** Any backend, `node-ip`, then `tls-san`; empty before the first restart, or if the node's own files say all that it needs. */
function settingsAt(change: HostChange, stage: number): readonly string[] {
  const settings = change.stages[stage]?.owners?.settings;
  const names = [...certifiedAt(change, stage), ...(settings?.kind === "endpoint" ? settings.earlySans : [])];
  const hasMoved = movesOf(change).length > 0 && stage >= lastRestartOf(change);
  const backend = earlyBackendAt(change, stage);
  if (names.length + backend.length === 0 && !hasMoved) return [];
  return [...backend, internalIps(nodeAddressesAt(change, stage)).join(), ...names];
}

/** The backend of a server that restarts with it before its new files are written. flannel's pod reads it from a ConfigMap. */
function earlyBackendAt({ operations }: HostChange, stage: number): readonly string[] {
  return operations.slice(0, stage).flatMap((each) => {
    if (each.kind !== "owner-acts" || !each.keepsFiles || each.service === FLANNEL_POD) return [];
    return each.settings?.to.kind === "backend" && needsFiles(each.settings) ? each.settings.to.backend : [];
  });
}

function certifiedAt({ operations }: HostChange, stage: number): readonly string[] {
  return operations
    .slice(0, stage)
    .flatMap((each) => (each.kind === "etcd-certificates" ? [each.oldIp, each.newIp].map(formatIp) : []));
}
