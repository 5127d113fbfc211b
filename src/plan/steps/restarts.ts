import {
  FLANNEL_POD,
  factsOfService,
  type Host,
  isOfEtcd,
  isRestart,
  isSameValue,
  needsFiles,
  type Operation,
  ownerResults,
  takesFiles,
} from "#model/index.js";
import { nodeAddressOf, nodeMovesOf, nodeViewsOf } from "#model/nodes/index.js";
import type { HostChange, Step, Strategy } from "#plan/search/index.js";
import {
  type Action,
  isDriven,
  isRenewal,
  learnsRoutes,
  type NodeStart,
  type SecondRestart,
} from "./action.js";

/** The unit that runs a host's node, if the host program can control it; otherwise null. */
export function drivenUnitOf({ stages: [start] }: HostChange): string | null {
  return start === undefined || !isDriven(start) ? null : (start.owners?.service ?? null);
}

/** Whether a node restarts at a new address. `apply` then replaces the pods that keep the old one. */
export function movesNode({ stages, operations }: HostChange): boolean {
  return operations.some(isRestart) && nodeMovesOf(stages[0], stages.at(-1)).length > 0;
}

/** Whether an operation is done to the cluster's software on a host, and not to its kernel. */
export function isOfNode(operation: Operation): boolean {
  return isOfEtcd(operation) || isRestart(operation);
}

/** Whether an operation is a restart after which a node sets its pod network up again. */
export function laysPodNetwork(operation: Operation): boolean {
  if (operation.kind !== "owner-acts" || operation.settings?.to.kind === "endpoint") return false;
  return operation.isRestart && ownerResults(operation).some(({ announced }) => announced !== null);
}

/** The stage after the last restart of a host, which takes up its new files and address; 0 if it has none that does. */
export function lastRestartOf({ operations }: HostChange): number {
  return operations.findLastIndex(takesFiles) + 1;
}

/** The second restart after a step, or after its rollback; empty unless the step moves a node that needs one. */
export function findSecondRestart(
  change: HostChange,
  { fromStage, toStage }: Pick<Step, "fromStage" | "toStage">,
  direction: "forward" | "rollback",
): readonly SecondRestart[] {
  const [unit, restart] = [drivenUnitOf(change), lastRestartOf(change)];
  if (unit === null || !factsOfService(unit).restartsTwice || restart <= fromStage || restart > toStage)
    return [];
  const [move] = nodeMovesOf(change.stages[0], change.stages.at(-1));
  if (move === undefined) return [];
  return [
    {
      kind: "second-restart",
      operation: null,
      unit,
      nodeIp: direction === "forward" ? move.newIp : move.oldIp,
    },
  ];
}

/**
 * How much of a new NixOS system a node needs for its last restart. If its network changes too, it gets only the unit, so that the network
 * keeps the proved order. It needs nothing for a new MTU, which flannel reads from the kernel.
 */
export function findSystemPart(change: HostChange): NodeStart["system"] {
  const { operations, stages } = change;
  if (drivenUnitOf(change) === null || lastRestartOf(change) === 0) return undefined;
  if (operations.every((each) => each.kind === "owner-acts" && each.settings !== undefined)) return "whole";
  const flagsOf = (host: Host | undefined): unknown =>
    host &&
    nodeViewsOf(host).map((view) => [nodeAddressOf(view), view.owners?.announced, view.overlay?.link]);
  const isForMtu =
    operations.some(({ kind }) => kind === "link-mtu") &&
    isSameValue(flagsOf(stages[0]), flagsOf(stages.at(-1)));
  return isForMtu ? undefined : "unit";
}

/** An agent gets the flannel backend from the servers, leases and learned routes come from others, and the files of holders and of kubeadm are generated. */
export function needsNoFiles({ operations, stages: [start] }: HostChange): boolean {
  const { storesAddresses } = factsOfService(start?.owners?.service);
  return operations.every(
    (each) =>
      isRenewal(each) ||
      (start !== undefined && learnsRoutes(start, each)) ||
      (each.kind === "owner-acts" && each.service === FLANNEL_POD && each.settings !== undefined) ||
      (each.kind === "owner-acts" && each.serversAt !== undefined) ||
      (storesAddresses && (each.kind === "owner-acts" || isOfEtcd(each))) ||
      (each.kind === "owner-acts" && each.settings !== undefined && !needsFiles(each.settings)),
  );
}

/**
 * The actions of a node's step in the order in which they run. Peer URLs change while the member has a quorum: a second one comes
 * first, a single one last. Under `rolling-stop` a node restarts after its network has changed, or it might never become ready.
 */
export function inRunOrder(actions: readonly Action[], strategy: Strategy | null): readonly Action[] {
  if (strategy === "full-stop" || actions.every(({ kind }) => kind !== "service")) return actions;
  const mtus = new Set<Operation>(findStartMtus(actions));
  const rankOf = ({ operation }: Action): number => {
    if (operation === null) return 4;
    if (operation.kind === "etcd-urls") return operation.names === "both" ? 0 : 3;
    return strategy === "rolling-stop" && (isRestart(operation) || mtus.has(operation)) ? 2 : 1;
  };
  return actions.toSorted((one, other) => rankOf(one) - rankOf(other));
}

/** The MTU that flannel's link has only for a restart, then those that are set again after it; empty if the restart takes the link as it is. */
export function findStartMtus(
  actions: readonly Action[],
): readonly Extract<Operation, { kind: "link-mtu" }>[] {
  const all = actions.flatMap(({ operation }) => operation ?? []);
  const at = all.findLastIndex(isRestart);
  const end = all.findIndex(({ kind }, index) => index > at && kind !== "link-mtu");
  const aside = all[at - 1];
  const again = all.slice(at + 1, end < 0 ? undefined : end).filter((each) => each.kind === "link-mtu");
  return aside?.kind === "link-mtu" && again.some(({ link }) => link === aside.link) ? [aside, ...again] : [];
}
