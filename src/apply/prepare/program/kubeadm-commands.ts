import type { HostStep } from "#apply/engine/index.js";
import {
  type CommandWords,
  isRestart,
  type NodeMove,
  type NodeMoves,
  networkOf,
  restartsNode,
} from "#model/index.js";
import { contains, formatIp, type Ip } from "#model/ip/index.js";
import type { RunStep } from "#plan/file/index.js";
import { inRunOrder } from "#plan/steps/index.js";
import { kernelCommands, urlsCommand } from "./cluster-commands.js";
import { flannelCommands } from "./flannel-commands.js";

/** One direction of a step of a kubeadm node. */
interface KubeadmStep {
  readonly moves: NodeMoves;
  readonly unit: string;
  readonly isBack: boolean;
  readonly skipsSnapshot: boolean;
  /** The other members of its etcd, in the order in which they are offered the leadership. */
  readonly heirs: readonly string[];
}

/**
 * What the host program is told for a step of a renumbering. A server's certificates change with those of its etcd, or in its
 * first step if that is external, so every new address is valid before any node moves.
 */
export function kubeadmCommands(step: RunStep, given: KubeadmStep): readonly CommandWords[] {
  const { moves, unit, isBack, heirs } = given;
  const actions = inRunOrder(isBack ? step.rollback : step.forward, "live");
  const commands = actions.flatMap((action): readonly CommandWords[] => {
    const { operation } = action;
    if (operation === null || operation.kind === "etcd-certificates") return [];
    if (operation.kind === "etcd-urls") return [urlsCommand(operation, unit)];
    if (!isRestart(operation)) return kernelCommands(action);
    return [...(restartsNode(operation) ? moveCommands(given) : []), ...flannelCommands(action)];
  });
  if (!moves.servers.some(({ oldIp }) => oldIp === moves.own.oldIp)) return commands;
  if (step.hasLastRestart && heirs.length > 0) commands.unshift(["etcd-hand-over", unit, ...heirs]);
  const certified = Math.max(
    0,
    step.change.operations.findIndex(({ kind }) => kind === "etcd-certificates"),
  );
  if (certified < step.fromStage || certified >= step.toStage) return commands;
  if (isBack) return [...commands, ["kubeadm-certify"]];
  const hasMember = step.change.stages[0]?.etcdPeer !== undefined;
  return [
    ...(hasMember && !given.skipsSnapshot ? [["kubeadm-snapshot"] as const] : []),
    ["kubeadm-certify", formatIp(moves.own.newIp)],
    ...commands,
  ];
}

function moveCommands({ moves: { own, second, servers }, isBack }: KubeadmStep): readonly CommandWords[] {
  const pair = ({ oldIp, newIp }: NodeMove): readonly string[] =>
    (isBack ? [newIp, oldIp] : [oldIp, newIp]).map(formatIp);
  const others = servers.filter(({ oldIp }) => oldIp !== own.oldIp);
  const move: CommandWords = ["kubeadm-move", ...[own, ...others, ...(second ? [second] : [])].flatMap(pair)];
  return servers[0]?.oldIp === own.oldIp ? [move, ["kubeadm-cluster", ...servers.flatMap(pair)]] : [move];
}

/**
 * A worker that leaves its subnet while all servers stay reaches that subnet from its old address for as long as it has it. So the run
 * cannot wait for those connections to end, and resets them once the address is gone. A rollback does the same for the new address.
 */
export function withResetConnections(built: HostStep, { change, fromStage, toStage }: RunStep): HostStep {
  const addressAt = (stage: number, wanted: Ip) =>
    change.stages[stage]?.addresses.find(({ ip }) => ip === wanted);
  const moves = change.stages[0]?.owners?.moves;
  if (!moves || moves.isManual || moves.servers.length > 0) return built;
  const { oldIp, newIp } = moves.own;
  const old = addressAt(0, oldIp);
  if (!old || contains(networkOf(old), newIp)) return built;
  const reset = (ip: Ip, from: number, to: number): readonly CommandWords[] =>
    addressAt(from, ip) && !addressAt(to, ip) ? [["reset-connections", formatIp(ip)]] : [];
  const { released: _, ...rest } = built;
  return {
    ...rest,
    forward: [...built.forward, ...reset(oldIp, fromStage, toStage)],
    revert: [...built.revert, ...reset(newIp, toStage, fromStage)],
  };
}
