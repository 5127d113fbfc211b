import { DISTRIBUTIONS, factsOfService, type Host, type NodeProgram, type Operation } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { isNodeOperation, type NodeOperation, type NodeStart, programOf } from "./action.js";
import { findPodResize } from "./pod-resize.js";
import { describeEtcdStep, describeMove, describeUrls, dropInOf } from "./render-etcd.js";
import { describeKubeadmStep, summarizeKubeadmStep } from "./render-kubeadm.js";
import { describeSettingsStep, summarizeSettings } from "./render-settings.js";

/** What `apply` does to a node, and what it checks then; null for anything else. */
export function summarizeNodeStep(host: Host, operation: Operation, start?: NodeStart): string | null {
  const program = programOf(host);
  if (!isNodeOperation(operation)) return null;
  if (program === null) return summarizeKubeadmStep(host, operation);
  const pods = operation.kind === "owner-acts" ? findPodResize(host, operation.expected.links) : null;
  const system = start?.system === undefined ? [] : [SYSTEM_PARTS[start.system]];
  const resize = pods === null ? [] : [`set the MTU of running pods to ${pods.mtu}`];
  const clauses = start?.isDeferred ? [...resize, DEFERRED] : [summarize(operation, program), ...resize];
  return [...system, ...clauses].join("; ");
}

const DEFERRED = "take up the change when the cluster starts again";

const SYSTEM_PARTS = {
  whole: "activate the NixOS system with `switch-to-configuration test`",
  unit: "load only the unit from the NixOS system",
};

/** How to do a restart or a step of etcd manually; null if nothing about it is special to the host's distribution. */
export function describeNodeStep(host: Host, operation: Operation, start?: NodeStart): string | null {
  if (!isNodeOperation(operation)) return null;
  const program = programOf(host);
  if (start?.system === "whole" && operation.kind === "owner-acts" && operation.settings !== undefined)
    return describeSettingsStep(operation.settings, host.owners?.service ?? "k3s", "nixos-rebuild switch");
  if (program !== null) return instruct(operation, program);
  return factsOfService(host.owners?.service).storesAddresses ? describeKubeadmStep(host, operation) : null;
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
      return summarizeRestart(operation.ip, [SEES_ALL], null);
    case "owner-acts": {
      const { etcdPeer, nodeIp, announced, settings } = operation;
      if (settings !== undefined) return summarizeSettings(settings);
      return summarizeRestart(
        etcdPeer ?? nodeIp,
        etcdPeer === undefined ? [] : [SEES_ALL],
        announced?.ip ?? null,
      );
    }
  }
}

function summarizeRestart(ip: Ip | undefined, checks: readonly string[], announced: Ip | null): string {
  const at = ip === undefined ? "" : ` with node IP ${formatIp(ip)}`;
  const flannel = announced === null ? [] : [`flannel announces ${formatIp(announced)}`];
  const checked = [...checks, "the node is Ready", ...flannel];
  return `update the config and restart${at}; wait until ${checked.join(" and ")}`;
}

/** Null for a restart at the same node address, which is the same for every distribution. */
function instruct(operation: NodeOperation, program: NodeProgram): string | null {
  const isMove = operation.kind === "etcd-restart" || operation.kind === "owner-acts";
  const words =
    operation.kind === "owner-acts"
      ? instructRestart(operation, program)
      : describeEtcdStep(operation, program);
  // The CNI of RKE2 is a pod, which takes the node's address at its own start.
  return words !== null && isMove && !DISTRIBUTIONS[program].hasFlannel
    ? `${words}; then delete this node's CNI pod`
    : words;
}

function instructRestart(
  { etcdPeer, nodeIp, announced, service }: Extract<Operation, { readonly kind: "owner-acts" }>,
  program: NodeProgram,
): string | null {
  if (etcdPeer !== undefined) return describeMove(etcdPeer, announced?.ip ?? null, program);
  if (nodeIp === undefined) return null;
  return `install the config files for this step, and run \`systemctl restart ${service}\`; check that the node is Ready with InternalIP ${formatIp(nodeIp)}`;
}

/** Describes, for the operator, what no Pointsman command does. */
export function describeOwnerActs({
  service,
  isRestart,
  isLease,
  announced,
  etcdPeer,
  settings,
}: Extract<Operation, { kind: "owner-acts" }>): string {
  if (settings !== undefined) return describeSettingsStep(settings, service ?? "k3s");
  if (etcdPeer !== undefined) return describeMove(etcdPeer, announced?.ip ?? null);
  if (isLease)
    return "make sure that the DHCP server offers the routes for this step, then renew the DHCP lease";
  if (!isRestart)
    return `${service ?? "the CNI"} learns the routes to the other nodes' pods; wait until it has them`;
  const told = announced === null ? "" : ` and announces ${formatIp(announced.ip)} to the other nodes`;
  const restart =
    service === null
      ? "restart the software that manages part of this host's network (CNI, VPN, DHCP client)"
      : `run \`${shellCommand(["systemctl", "restart", service])}\``;
  return `install the config files for this step and ${restart}; it recreates its part of the network${told}`;
}
