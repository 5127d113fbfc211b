import {
  addedSans,
  distributionOfService,
  type Host,
  isOfEtcd,
  type Operation,
  type SettingsStep,
} from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import { describeEtcdStep, describeMove, describeUrls, dropInOf, type Program } from "./render-etcd.js";
import { describeKubeadmStep } from "./render-kubeadm.js";

/** What is done to the software of a cluster, and not to the kernel. */
type NodeOperation = Extract<
  Operation,
  { readonly kind: "etcd-certificates" | "etcd-urls" | "etcd-restart" | "owner-acts" }
>;

/** Who carries out what is done to k3s and RKE2: `apply`, which needs no instructions, or a person. */
export type Doer = "apply" | "person";

/**
 * The line of a restart or of a step of etcd, in the terms of the host's distribution; to a shell it is a comment. Null for any other operation,
 * and where the distribution is not known. `start`: the host before the step that has the operation.
 *
 * @example renderNodeStep(s1, restart, "apply") // "# k3s: restarts with the configuration of this state; checked: the node is Ready"
 */
export function renderNodeStep(start: Host, operation: Operation, doer: Doer): string | null {
  const service = start.owners?.service ?? null;
  const distribution = distributionOfService(service);
  if (distribution === "other" || !isOfNode(operation)) return null;
  if (distribution !== "kubeadm" && doer === "apply")
    return `# ${service}: ${summarize(operation, distribution)}`;
  const words =
    distribution === "kubeadm" ? describeKubeadmStep(start, operation) : instruct(operation, distribution);
  return words === null ? null : `# by hand: ${words}`;
}

/** Whether a line of a plan stands for what `apply` does to k3s or RKE2. */
export function isDoneByApply(line: string): boolean {
  return distributionOfService(/^# ([\w-]+): /.exec(line)?.[1]) !== "other";
}

function isOfNode(operation: Operation): operation is NodeOperation {
  if (operation.kind === "owner-acts") return operation.isRestart;
  return isOfEtcd(operation) && operation.kind !== "etcd-peer";
}

const SEES_ALL = "every etcd member sees all others";

function summarize(operation: NodeOperation, program: Program): string {
  switch (operation.kind) {
    case "etcd-certificates": {
      const names = `${formatIPv4(operation.oldIp)} and ${formatIPv4(operation.newIp)}`;
      return operation.names === "both"
        ? `restarts with ${names} in its certificates (${dropInOf(program)}); checked: they name both, ${SEES_ALL}`
        : `restarts without ${dropInOf(program)}; checked: ${SEES_ALL}`;
    }
    case "etcd-urls":
      return `makes ${describeUrls(operation)} of its etcd member; checked: the member list`;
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

function summarizeRestart(ip: IPv4 | undefined, checks: readonly string[], announced: IPv4 | null): string {
  const at = ip === undefined ? "" : ` at ${formatIPv4(ip)}`;
  const flannel = announced === null ? [] : [`flannel announces ${formatIPv4(announced)}`];
  const checked = [...checks, `the node is Ready${at === "" ? "" : " there"}`, ...flannel];
  return `restarts${at} with the configuration of this state; checked: ${checked.join(", ")}`;
}

function summarizeSettings(step: SettingsStep): string {
  const { to } = step;
  if (to.kind === "backend")
    return `restarts with flannel's back end ${to.backend}; checked: the node is Ready, and announces it`;
  const names = addedSans(step);
  if (names.length > 0)
    return `restarts with ${names.join(", ")} in its certificate; checked: the node is Ready`;
  const joins = to.server === null ? "" : `, and joins by ${to.server}`;
  return `restarts with the configuration of this state${joins}; checked: the node is Ready`;
}

/** Null for a restart at the same node address, of which nothing is special to a distribution. */
function instruct(operation: NodeOperation, program: Program): string | null {
  const isMove = operation.kind === "etcd-restart" || operation.kind === "owner-acts";
  const words =
    operation.kind === "owner-acts"
      ? instructRestart(operation, program)
      : describeEtcdStep(operation, program);
  // The CNI of RKE2 is a pod, which takes the node's address at its own start.
  return words !== null && isMove && program === "rke2"
    ? `${words}; then delete this node's pod of the CNI`
    : words;
}

function instructRestart(
  { etcdPeer, nodeIp, announced, service }: Extract<Operation, { readonly kind: "owner-acts" }>,
  program: Program,
): string | null {
  if (etcdPeer !== undefined) return describeMove(etcdPeer, announced?.ip ?? null, program);
  if (nodeIp === undefined) return null;
  return `put the configuration files of this state in place, and run \`systemctl restart ${service}\`; check that the node is Ready with InternalIP ${formatIPv4(nodeIp)}`;
}
