import type { Host, NodeMove, NodeMoves, Operation } from "#model/index.js";
import { formatIPv4, type IPv4 } from "#model/ip/index.js";
import type { NodeOperation } from "./action.js";
import { describeUrls, peerUrl } from "./render-etcd.js";

/** What `apply` does to a kubeadm node in one step of a renumbering. */
export function summarizeKubeadmStep({ owners }: Host, operation: NodeOperation): string {
  if (operation.kind === "etcd-urls") return `set the ${describeUrls(operation)}; check the member list`;
  if (operation.kind === "etcd-certificates")
    return operation.names === "both"
      ? `save an etcd snapshot; add ${formatIPv4(operation.newIp)} to the certificates, without a restart`
      : "restore the old certificates";
  if (operation.kind === "owner-acts" && operation.serversAt !== undefined)
    return `if a kubeconfig names a server that moves, write its ${operation.serversAt} address and restart`;
  const ip = operation.kind === "etcd-restart" ? operation.ip : (operation.etcdPeer ?? operation.nodeIp);
  const at = ip === undefined ? "" : ` with node IP ${formatIPv4(ip)}`;
  const place = owners?.moves?.servers.findIndex(({ oldIp }) => oldIp === owners.moves?.own.oldIp) ?? -1;
  if (place < 0) return `update flags and kubeconfig and restart${at}; wait until the node is Ready`;
  const cluster = place === 0 ? "; update the ConfigMaps and kube-proxy" : "";
  return `update manifests, flags and kubeconfigs and restart the control plane${at}${cluster}; wait until the node is Ready`;
}

/**
 * The same step without `apply`, as root on the node, and how to verify it; null if it is not part of a
 * renumbering. Each step is undone by another. Based on kubernetes/kubernetes, cmd/kubeadm/app/phases/{certs,etcd}.
 */
export function describeKubeadmStep(start: Host, operation: Operation): string | null {
  const moves = start.owners?.moves;
  if (moves === undefined) return null;
  const steps = stepsOf(start, operation, moves);
  if (steps === null) return null;
  const [title, ...deeds] = steps;
  return `${title}: ${deeds.map((deed, index) => `(${index + 1}) ${deed}`).join("; ")}`;
}

/** A title, followed by the steps in order. */
type Steps = readonly [string, ...string[]];

function stepsOf(start: Host, operation: Operation, moves: NodeMoves): Steps | null {
  switch (operation.kind) {
    case "etcd-certificates":
      return operation.names === "both" ? certify(operation) : restoreCertificates(operation);
    case "etcd-urls":
      return listUrls(start, operation, moves);
    case "etcd-restart":
      return moveMember(towards(moves.own, operation.ip));
    case "owner-acts":
      if (operation.serversAt !== undefined) return follow(operation.serversAt, moves);
      if (operation.etcdPeer !== undefined) return moveMember(towards(moves.own, operation.etcdPeer));
      return operation.nodeIp === undefined ? null : moveNode(operation.nodeIp, moves);
    default:
      return null;
  }
}

const HOME = "/etc/kubernetes";
const CONFIG = "/root/kubeadm.yaml";
const IS_HEALTHY =
  "on every control plane `curl -s 127.0.0.1:2381/metrics | grep -E '^etcd.*(has_leader|active_peers)'` shows 1 for the leader and for each other member";

function certify(move: NodeMove): Steps {
  return [
    `add ${formatIPv4(move.oldIp)} and ${formatIPv4(move.newIp)} to the certificates of this control plane`,
    ...renewCertificates(move, "stacked"),
    `check that \`openssl x509 -noout -ext subjectAltName -in ${HOME}/pki/etcd/peer.crt\` lists both, and that ${IS_HEALTHY}`,
  ];
}

/** kubeadm does not renew an existing certificate. etcd reads its files at each handshake; the API server is restarted. */
function renewCertificates(move: NodeMove, etcd: "stacked" | "external"): readonly string[] {
  const [keys, files, phases] =
    etcd === "stacked"
      ? [
          "apiServer.certSANs, etcd.local.serverCertSANs and etcd.local.peerCertSANs",
          "{apiserver,etcd/server,etcd/peer}",
          "apiserver etcd-server etcd-peer",
        ]
      : ["apiServer.certSANs", "apiserver", "apiserver"];
  return [
    `\`cp -aT ${HOME}/pki ${backupOf(move)}\``,
    `\`kubectl --kubeconfig ${HOME}/admin.conf -n kube-system get cm kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' > ${CONFIG}\`, and add both addresses to ${keys} there`,
    `\`rm ${HOME}/pki/${files}.{crt,key} && for c in ${phases}; do kubeadm init phase certs $c --config ${CONFIG}; done\``,
    restartPods("apiserver"),
  ];
}

function restoreCertificates(move: NodeMove): Steps {
  return [
    "restore the old certificates of this control plane",
    `\`cp -aT ${backupOf(move)} ${HOME}/pki\``,
    restartPods("apiserver"),
    `check that ${IS_HEALTHY}`,
  ];
}

/** When the old URL is removed, all servers serve at their new addresses. The kubeconfigs, which may name any of them, are updated then. */
function listUrls(
  start: Host,
  operation: Extract<Operation, { kind: "etcd-urls" }>,
  moves: NodeMoves,
): Steps {
  const { oldIp, newIp, names } = operation;
  const urls = { old: [oldIp], both: [oldIp, newIp], new: [newIp] }[names].map(peerUrl).join(",");
  const isLeaving = names === "both" && start.etcdMove === undefined && start.etcdPeer === newIp;
  const pki = `${HOME}/pki/etcd`;
  const update = [
    `\`e="crictl exec $(crictl ps -q --name '^etcd$') etcdctl --cacert ${pki}/ca.crt --cert ${pki}/peer.crt --key ${pki}/peer.key"\``,
    `\`$e member update $($e member list | grep -F ${peerUrl(isLeaving ? newIp : oldIp)} | cut -d, -f1) --peer-urls=${urls}\``,
    "check them in `$e member list`",
  ];
  if (names !== "new" && !isLeaving) return ["set the peer URLs of this etcd member", ...update];
  const servers = isLeaving ? moves.servers.map(reversed) : moves.servers;
  return [
    `set the peer URLs of this etcd member, and point its clients at the ${isLeaving ? "old" : "new"} addresses`,
    ...update,
    ...redirectControlPlane(servers),
    ...(isLastServer(moves) ? redirectCluster(servers) : []),
  ];
}

function moveMember(move: NodeMove): Steps {
  return [
    `move this control plane to ${formatIPv4(move.newIp)}`,
    rewriteManifests("etcd.yaml kube-apiserver.yaml", move),
    rewriteKubelet([move], []),
    `check that ${IS_HEALTHY}, and that ${isReady(move)}`,
    RENEW_PODS,
  ];
}

/** A worker, or a control plane whose etcd is elsewhere. */
function moveNode(ip: IPv4, moves: NodeMoves): Steps {
  const move = towards(moves.own, ip);
  const isBack = ip === moves.own.oldIp;
  const servers = isBack ? moves.servers.map(reversed) : moves.servers;
  const end = [`check that ${isReady(move)}`, RENEW_PODS];
  if (!moves.servers.some(({ oldIp }) => oldIp === moves.own.oldIp))
    return [
      `move this worker to ${formatIPv4(ip)}`,
      rewriteKubelet([move, ...servers], [`${HOME}/kubelet.conf`]),
      ...end,
    ];
  return [
    `move this control plane to ${formatIPv4(ip)}`,
    ...(isBack ? [] : renewCertificates(move, "external")),
    rewriteManifests("kube-apiserver.yaml", move),
    rewriteKubelet([move], [`${HOME}/*.conf`]),
    restartPods("(scheduler|controller-manager)"),
    ...end,
    ...(isLastServer(moves) ? redirectCluster(servers) : []),
  ];
}

function follow(serversAt: "old" | "new", { servers }: NodeMoves): Steps {
  return [
    `point this node at the ${serversAt} addresses of the servers`,
    rewriteKubelet(serversAt === "old" ? servers.map(reversed) : servers, [`${HOME}/*.conf`]),
    "check that `kubectl get nodes` shows this node Ready",
  ];
}

const RENEW_PODS = "delete this node's kube-proxy and CNI pods";

/** Works outside the directory, because the kubelet treats every file in it as a pod, even a half-written one. */
function rewriteManifests(files: string, move: NodeMove): string {
  return `\`cd ${HOME} && for f in ${files}; do cp -p manifests/$f . && ${sed([move])} $f && mv $f manifests/; done\``;
}

function rewriteKubelet(moves: readonly NodeMove[], more: readonly string[]): string {
  const files = ["/var/lib/kubelet/kubeadm-flags.env", "/etc/{default,sysconfig}/kubelet", ...more];
  return `\`${sed(moves)} $(ls ${files.join(" ")} 2>/dev/null) && systemctl restart kubelet\``;
}

function redirectControlPlane(servers: readonly NodeMove[]): readonly string[] {
  return [
    `\`${sed(servers)} ${HOME}/*.conf && systemctl restart kubelet\``,
    restartPods("(scheduler|controller-manager)"),
    `check that \`kubectl --kubeconfig ${HOME}/admin.conf get nodes\` shows this node Ready`,
  ];
}

function redirectCluster(servers: readonly NodeMove[]): readonly string[] {
  const kubectl = `kubectl --kubeconfig ${HOME}/admin.conf`;
  return [
    `once per cluster (this also updates controlPlaneEndpoint if it is one of these addresses): \`k="${kubectl}"; for m in kube-system/{kube-proxy,kubeadm-config} kube-public/cluster-info; do $k -n \${m%/*} get cm \${m#*/} -o yaml | ${sed(servers, "")} | $k replace -f -; done && $k -n kube-system rollout restart ds kube-proxy\``,
    "make the same change in every other kubeconfig, and in any load balancer or DNS record used as the controlPlaneEndpoint",
    `check that \`$k get cm -A -o yaml | grep -wF ${servers.map(({ oldIp }) => `-e ${formatIPv4(oldIp)}`).join(" ")}\` prints nothing`,
  ];
}

function restartPods(name: string): string {
  return `\`crictl stop $(crictl ps -q --name '^kube-${name}$')\` (the kubelet restarts it)`;
}

function sed(moves: readonly NodeMove[], option = "-i "): string {
  const scripts = moves.map(
    ({ oldIp, newIp }) => `s/\\b${formatIPv4(oldIp).replaceAll(".", "\\.")}\\b/${formatIPv4(newIp)}/g`,
  );
  return `sed ${option}'${scripts.join(";")}'`;
}

function isLastServer({ own, servers }: NodeMoves): boolean {
  return servers.at(-1)?.oldIp === own.oldIp;
}

function towards(move: NodeMove, ip: IPv4): NodeMove {
  return ip === move.oldIp ? reversed(move) : move;
}

function reversed({ oldIp, newIp }: NodeMove): NodeMove {
  return { oldIp: newIp, newIp: oldIp };
}

function isReady({ newIp }: NodeMove): string {
  return `\`kubectl get nodes -o wide\` shows this node Ready at ${formatIPv4(newIp)}`;
}

function backupOf({ oldIp }: NodeMove): string {
  return `/root/pki-${formatIPv4(oldIp)}`;
}
