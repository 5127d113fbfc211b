import {
  DISTRIBUTIONS,
  distinctBy,
  factsOfService,
  type Host,
  type NodeProgram,
  type Operation,
  ownerResults,
} from "#model/index.js";
import { familyOf, formatIp, type Ip } from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import { shellCommand } from "#model/text/index.js";
import { isNodeOperation, type NodeOperation, type NodeStart, programOf } from "./action.js";
import {
  describeFlannelMtu,
  describeFlannelRestart,
  isOnlyFlannel,
  restartsFlannelPod,
  summarizeFlannelRestart,
} from "./flannel-pod.js";
import { findPodResize, podMtuSetBy } from "./pod-resize.js";
import { describeEtcdStep, describeMove, describeUrls, dropInOf } from "./render-etcd.js";
import { summarizeKubeadmStep } from "./render-kubeadm.js";
import { describeSettingsStep, summarizeSettings } from "./render-settings.js";

/** What `apply` does to a node, and what it checks then; null for anything else. */
export function summarizeNodeStep(host: Host, operation: Operation, start?: NodeStart): string | null {
  if (!isNodeOperation(operation)) return null;
  const program = programOf(host);
  const node = program === null ? summarizeKubeadmStep(host, operation) : summarize(operation, program);
  const restarts = [
    ...(isOnlyFlannel(operation) ? [] : [node]),
    ...(restartsFlannelPod(host, operation) ? [summarizeFlannelRestart(host, operation)] : []),
  ];
  const pods = operation.kind === "owner-acts" ? findPodResize(host, operation.expected.links) : null;
  const system = start?.system === undefined ? [] : [SYSTEM_PARTS[start.system]];
  const resize = pods === null ? [] : [`set the MTU of running pods to ${pods.mtu}`];
  const clauses = start?.isDeferred ? [...resize, DEFERRED] : [...restarts, ...resize];
  return [...system, ...clauses].join("; ");
}

const DEFERRED = "take up the change when the cluster starts again";

const SYSTEM_PARTS = {
  whole: "activate the NixOS system with `switch-to-configuration test`",
  unit: "load only the unit from the NixOS system",
};

/** How to do a restart or a step of etcd manually; null if nothing about it is special to the host's distribution. */
export function describeNodeStep(host: Host, operation: Operation, start?: NodeStart): string | null {
  const pods = podMtuSetBy(operation);
  if (pods !== null && host.owners?.flannelPod) return describeFlannelMtu(pods.mtu);
  if (!isNodeOperation(operation)) return null;
  if (isOnlyFlannel(operation)) return describeFlannelRestart(host, operation);
  const program = programOf(host);
  if (start?.system === "whole" && operation.kind === "owner-acts" && operation.settings !== undefined)
    return describeSettingsStep(operation.settings, host.owners?.service ?? "k3s", "nixos-rebuild switch");
  if (program !== null) return instruct(operation, program, nodeViewsOf(host).length > 1);
  // A runbook has the commands of kubeadm's move.
  const isMove = host.owners?.moves !== undefined || host.owners?.settings?.kind === "endpoint";
  return isMove && factsOfService(host.owners?.service).storesAddresses
    ? summarizeKubeadmStep(host, operation)
    : null;
}

const SEES_ALL = "every etcd member sees all others";

function summarize(operation: NodeOperation, program: NodeProgram): string {
  switch (operation.kind) {
    case "etcd-certificates": {
      const names = `${formatIp(operation.oldIp)} and ${formatIp(operation.newIp)}`;
      return operation.names === "both"
        ? `restart with ${names} in the certificates (${dropInOf(program)}); wait until they list both and ${SEES_ALL}`
        : `restart without ${dropInOf(program)}; wait until ${SEES_ALL}`;
    }
    case "etcd-urls":
      return `set the ${describeUrls(operation)}; check the member list`;
    case "etcd-restart":
      return `update the config and ${summarizeRestart(formatIp(operation.ip), [SEES_ALL], null)}`;
    case "owner-acts": {
      const { etcdPeer, settings } = operation;
      const { nodeIps, announced } = addressesOf(operation);
      if (settings !== undefined) return summarizeSettings(settings);
      const own = DISTRIBUTIONS[program].hasFlannel ? announced : null;
      const restart = summarizeRestart(nodeIps, etcdPeer === undefined ? [] : [SEES_ALL], own);
      return operation.keepsFiles ? restart : `update the config and ${restart}`;
    }
  }
}

type OwnerActs = Extract<Operation, { readonly kind: "owner-acts" }>;

/** The new node addresses and the announced ones of both families, in words; null if there are none. */
function addressesOf(operation: OwnerActs): Readonly<Record<"nodeIps" | "announced", string | null>> {
  const results = ownerResults(operation);
  const join = (all: readonly (Ip | undefined)[]): string | null =>
    distinctBy(
      all.flatMap((ip) => ip ?? []),
      familyOf,
    )
      .map(formatIp)
      .join(" and ") || null;
  return {
    nodeIps: join([operation.etcdPeer, ...results.map(({ nodeIp }) => nodeIp)]),
    announced: join(results.map(({ announced }) => announced?.ip)),
  };
}

function summarizeRestart(ip: string | null, checks: readonly string[], announced: string | null): string {
  const at = ip === null ? "" : ` with node IP ${ip}`;
  const flannel = announced === null ? [] : [`flannel announces ${announced}`];
  const checked = [...checks, "the node is Ready", ...flannel];
  return `restart${at}; wait until ${checked.join(" and ")}`;
}

/** Null for a restart at the same node address, which is the same for every distribution. */
function instruct(operation: NodeOperation, program: NodeProgram, isDualStack: boolean): string | null {
  const isMove = operation.kind === "etcd-restart" || operation.kind === "owner-acts";
  const words =
    operation.kind === "owner-acts"
      ? instructRestart(operation, program, isDualStack)
      : describeEtcdStep(operation, program, isDualStack);
  // The CNI of RKE2 is a pod, which takes the node's address at its own start.
  return words !== null && isMove && !DISTRIBUTIONS[program].hasFlannel
    ? `${words}; then delete this node's CNI pod`
    : words;
}

function instructRestart(operation: OwnerActs, program: NodeProgram, isDualStack: boolean): string | null {
  const [{ etcdPeer, service }, { nodeIps, announced }] = [operation, addressesOf(operation)];
  if (etcdPeer !== undefined) return describeMove(etcdPeer, announced, program, isDualStack);
  if (nodeIps === null) return null;
  return `install the config files for this step, and run \`systemctl restart ${service}\`; check that the node is Ready with InternalIP ${nodeIps}`;
}

/** Describes, for the operator, what no Pointsman command does. */
export function describeOwnerActs(operation: OwnerActs): string {
  const { service, isRestart, isLease, etcdPeer, settings } = operation;
  const { announced } = addressesOf(operation);
  if (settings !== undefined) return describeSettingsStep(settings, service ?? "k3s");
  if (etcdPeer !== undefined) return describeMove(etcdPeer, announced);
  if (isLease)
    return "make sure that the DHCP server offers the routes for this step, then renew the DHCP lease";
  if (!isRestart)
    return `${service === null || service === "kubelet" ? "the CNI" : service} learns the routes to the other nodes' pods; wait until it has them`;
  const told = announced === null ? "" : ` and announces ${announced} to the other nodes`;
  const restart =
    service === null
      ? "restart the software that manages part of this host's network (CNI, VPN, DHCP client)"
      : `run \`${shellCommand(["systemctl", "restart", service])}\``;
  return `${operation.keepsFiles ? "" : "install the config files for this step and "}${restart}; it recreates its part of the network${told}`;
}
