import { operationCommands } from "#formats/iproute2/index.js";
import {
  type AddressHolder,
  applyOperation,
  type CommandWords,
  factsOfService,
  fixedIpv6,
  type Host,
  isDevice,
  isOfEtcd,
  movedHolder,
  type NodeProgram,
  type Operation,
  ownerOfRoute,
  settingKind,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { findElectedIn, putsElectedFirst } from "./elected-addresses.js";
import { findUnknownValue, withoutPlaceholders } from "./placeholder-values.js";
import { podMtuSetBy } from "./pod-resize.js";

/** One line of a step. */
export type Action =
  /** `operation` is null for what is not simulated, such as a reboot. */
  | {
      readonly kind: "shell";
      readonly commands: readonly CommandWords[];
      readonly operation: Operation | null;
      /** The host program then removes any elected address that has got ahead of the node's own. */
      readonly movesElected?: true;
    }
  | {
      /** `service`: `apply` does it to a node, its pods, keepalived or a DHCP client. `manual`: the operator does it. `automatic`: other software does it unasked. */
      readonly kind: "service" | "manual" | "automatic";
      readonly operation: Operation;
      /** The host before the step, or the device before this operation. */
      readonly host: Host;
      readonly start?: NodeStart;
    }
  | SecondRestart;

/** Follows the move of a node that `restartsTwice`. It changes nothing that is simulated. */
export interface SecondRestart {
  readonly kind: "second-restart";
  readonly operation: null;
  readonly unit: string;
  readonly nodeIp: Ip;
}

type Actor = Exclude<Action, SecondRestart>["kind"];

/** What is special about a node's restart in its plan. */
export interface NodeStart {
  /** How much of its NixOS system is activated first, because the flags of k3s are in there. */
  readonly system: "whole" | "unit" | undefined;
  /** Under `full-stop`, `apply` starts all nodes together after the last phase. */
  readonly isDeferred: boolean;
}

/** One action for each operation of a step that begins in the state `start`. */
export function actionsOf(start: Host, operations: readonly Operation[]): readonly Action[] {
  let host = start;
  return operations.map((operation) => {
    const kind = kindOn(start, operation);
    const effect = putsElectedFirst(start, operation) && { movesElected: true as const };
    if (kind === "shell") return { kind, operation, commands: commandsOn(start, operation), ...effect };
    const action = { kind, operation, host };
    if (isDevice(start)) host = stateAfter(host, operation);
    return action;
  });
}

/** A host with IPv6 also sends unsolicited neighbour advertisements after a cutover; net/ipv6/ndisc.c, ndisc_netdev_event. */
function commandsOn(host: Host, operation: Operation): readonly CommandWords[] {
  const commands = operationCommands(withoutPlaceholders(operation));
  if (operation.kind !== "cutover-end" || fixedIpv6(host).length === 0) return commands;
  // `-e`: a link with a small MTU has no such setting.
  return commands.map((words) =>
    words[0] === "sysctl"
      ? [
          "sysctl",
          "-e",
          ...words.slice(1),
          String(words[2]).replace("ipv4", "ipv6").replace("arp_notify", "ndisc_notify"),
        ]
      : words,
  );
}

/** The action of a command that has no operation. */
export function shellAction(words: CommandWords): Action {
  return { kind: "shell", commands: [words], operation: null };
}

function kindOn(host: Host, operation: Operation): Actor {
  if (isDevice(host) || isWiringHost(host.id) || findUnknownValue(operation) !== null) return "manual";
  if (findElectedIn(host, operation) !== null) return "automatic";
  if (isRenewal(operation) || podMtuSetBy(operation) || holderOf(operation)?.isAutomatic) return "service";
  return isNodeOperation(operation) && isDriven(host) ? "service" : kindOf(operation);
}

/** Who carries an operation out if nothing is known about its host. */
export function kindOf(operation: Operation): Exclude<Actor, "service"> {
  if (operation.kind !== "owner-acts") return isOfEtcd(operation) ? "manual" : "shell";
  const { settings, isRestart, isLease, etcdPeer } = operation;
  if (settings === undefined) return isRestart || isLease || etcdPeer !== undefined ? "manual" : "automatic";
  return settingKind(settings.to).activation(settings) === "automatic" ? "automatic" : "manual";
}

/** The holder of a virtual address that an operation starts or stops, or null. */
export function holderOf(operation: Operation | null): AddressHolder | null {
  return operation?.kind === "owner-acts" && operation.settings ? movedHolder(operation.settings) : null;
}

/** Whether an operation renews a DHCP lease. */
export function isRenewal(
  operation: Operation,
): operation is Extract<Operation, { readonly kind: "owner-acts" }> & { readonly isLease: true } {
  return operation.kind === "owner-acts" && operation.isLease === true;
}

/** Whether a router's routing daemon follows the nodes by itself. On a node, such a daemon is part of the pod network. */
export function learnsRoutes(host: Host, operation: Operation): boolean {
  return (
    operation.kind === "owner-acts" &&
    kindOf(operation) === "automatic" &&
    host.owners?.service === null &&
    host.owners.podNetworks.length === 0 &&
    operation.expected.routes.some((route) => ownerOfRoute(route, host) === "routing daemon")
  );
}

/** What is done to the software of a cluster, and not to the kernel. */
export type NodeOperation = Extract<
  Operation,
  { readonly kind: "etcd-certificates" | "etcd-urls" | "etcd-restart" | "owner-acts" }
>;

/** Whether an operation restarts a node or changes its etcd member. `etcd-peer`, which only old plans have, does not count. */
export function isNodeOperation(operation: Operation): operation is NodeOperation {
  if (operation.kind === "owner-acts") return operation.isRestart;
  return isOfEtcd(operation) && operation.kind !== "etcd-peer";
}

/** Whether `apply` restarts the node of a host: k3s and RKE2 for any reason, kubeadm for new addresses or for flannel's pod. */
export function isDriven(host: Host): boolean {
  const { moves, settings, flannelPod } = host.owners ?? {};
  const isOfKubeadm = (moves !== undefined && !moves.isManual) || settings?.kind === "endpoint";
  return programOf(host) !== null || isOfKubeadm || flannelPod !== undefined;
}

/** The program that runs the whole node of a host, if there is one. */
export function programOf({ owners }: Host): NodeProgram | null {
  return factsOfService(owners?.service).program;
}

/** The host after an operation; unchanged if the kernel refuses it. */
export function stateAfter(host: Host, operation: Operation): Host {
  const applied = applyOperation(host, operation);
  return applied.ok ? applied.value : host;
}
