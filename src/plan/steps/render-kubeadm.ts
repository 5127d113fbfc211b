import { addedSans, type Host, movedEndpoint, type SettingsStep } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { NodeOperation } from "./action.js";
import { describeUrls } from "./render-etcd.js";

/** What `apply` does to a kubeadm node in one step towards new addresses. */
export function summarizeKubeadmStep({ owners }: Host, operation: NodeOperation): string {
  if (operation.kind === "etcd-urls") return `set the ${describeUrls(operation)}; check the member list`;
  if (operation.kind === "etcd-certificates")
    return operation.names === "both"
      ? `save an etcd snapshot; add ${formatIp(operation.newIp)} to the certificates, without a restart`
      : "restore the old certificates";
  if (operation.kind === "owner-acts" && operation.settings !== undefined)
    return summarizeEndpoint(operation.settings);
  if (operation.kind === "owner-acts" && operation.serversAt !== undefined)
    return `if a kubeconfig names a server that moves, write its ${operation.serversAt} address and restart`;
  const ips = startsWith(operation).map(formatIp);
  const at = ips.length === 0 ? "" : ` with node IP ${ips.join(" and ")}`;
  const place = owners?.moves?.servers.findIndex(({ oldIp }) => oldIp === owners.moves?.own.oldIp) ?? -1;
  if (place < 0) return `update flags and kubeconfig and restart${at}; wait until the node is Ready`;
  const cluster = place === 0 ? "; update the ConfigMaps and kube-proxy" : "";
  return `update manifests, flags and kubeconfigs and restart the control plane${at}${cluster}; wait until the node is Ready`;
}

/** The node addresses that change with a restart. */
function startsWith(
  operation: Extract<NodeOperation, { kind: "etcd-restart" | "owner-acts" }>,
): readonly Ip[] {
  if (operation.kind === "etcd-restart") return [operation.ip];
  return [...new Set([operation.etcdPeer, operation.nodeIp, operation.ipv6?.nodeIp])].filter(
    (ip) => ip !== undefined,
  );
}

function summarizeEndpoint(step: SettingsStep): string {
  const [move, [name]] = [movedEndpoint(step), addedSans(step)];
  if (move !== null)
    return `write ${formatIp(move.newIp)} into the kubeconfigs (on the first server also the ConfigMaps) and restart; wait until the node is Ready`;
  return name === undefined
    ? "restore the old certificates"
    : `add ${name} to the certificates, without a restart`;
}
