import {
  addedSans,
  DISTRIBUTIONS,
  type Host,
  movedEndpoint,
  type NodeMove,
  type NodeMoves,
  type SettingsStep,
  STATE_FOLDER,
} from "#model/index.js";
import { formatIp, type Ip, isIPv6, parseIp } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import type { NodeOperation } from "./action.js";
import { describeUrls, peerUrl } from "./render-etcd.js";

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

/**
 * The same step by hand, as root on the node, and how to verify it; null if it is not about addresses. This is for nodes that the host
 * program cannot move. Its `renumber` still replaces the addresses.
 */
export function describeKubeadmStep(start: Host, operation: NodeOperation): string | null {
  const moves = start.owners?.moves;
  const [title, ...deeds] =
    moves === undefined ? changeEndpoint(start, operation) : stepsOf(operation, moves);
  if (title === undefined) return null;
  return `${title}: ${deeds.map((deed, index) => `(${index + 1}) ${deed}`).join("; ")}`;
}

/** A title, followed by the steps in order. */
type Steps = readonly string[];

function stepsOf(operation: NodeOperation, moves: NodeMoves): Steps {
  switch (operation.kind) {
    case "etcd-certificates":
      return operation.names === "both" ? certify(operation) : restoreCertificates(operation);
    case "etcd-urls":
      return listUrls(operation);
    case "etcd-restart":
      return moveNode(moves, operation.ip === moves.own.oldIp, true);
    case "owner-acts": {
      const [{ serversAt, etcdPeer }, [ip]] = [operation, startsWith(operation)];
      if ((serversAt ?? ip) === undefined) return [];
      const isBack =
        serversAt === "old" || [moves.own, moves.second].some((move) => move && move.oldIp === ip);
      return moveNode(moves, isBack, etcdPeer !== undefined);
    }
  }
}

const HOME = "/etc/kubernetes";
const CONFIG = "/root/kubeadm.yaml";
const RENUMBER = `sh ${STATE_FOLDER}/pointsman-host renumber`;
const KUBECTL = DISTRIBUTIONS.kubeadm.kubectl;

function isHealthy(peer: Ip): string {
  return `on every control plane \`curl -s ${isIPv6(peer) ? "'[::1]'" : "127.0.0.1"}:2381/metrics | grep -E '^etcd.*(has_leader|active_peers)'\` shows 1 for the leader and for each other member`;
}

function certify(move: NodeMove): Steps {
  return [
    `add ${formatIp(move.oldIp)} and ${formatIp(move.newIp)} to the certificates of this control plane`,
    ...renewCertificates(backupOf(move), true),
    `check that \`openssl x509 -noout -ext subjectAltName -in ${HOME}/pki/etcd/peer.crt\` lists both, and that ${isHealthy(move.oldIp)}`,
  ];
}

/** kubeadm does not renew an existing certificate. etcd reads its files at each handshake; the API server is restarted. */
function renewCertificates(backup: string, hasMember: boolean): Steps {
  const keys = `apiServer.certSANs${hasMember ? ", etcd.local.serverCertSANs and etcd.local.peerCertSANs" : ""}`;
  return [
    `\`cp -aT ${HOME}/pki ${backup}\``,
    `\`${KUBECTL} -n kube-system get cm kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' > ${CONFIG}\`, and add both addresses to ${keys} there, with any name that only the current certificates have`,
    `\`for c in apiserver${hasMember ? " etcd-server etcd-peer" : ""}; do rm ${HOME}/pki/\${c/-//}.{crt,key} && kubeadm init phase certs $c --config ${CONFIG}; done\``,
    stopContainers("kube-apiserver"),
  ];
}

function restoreCertificates(move: NodeMove): Steps {
  return [
    "restore the old certificates of this control plane",
    `\`cp -aT ${backupOf(move)} ${HOME}/pki\``,
    stopContainers("kube-apiserver"),
    `check that ${isHealthy(move.oldIp)}`,
  ];
}

function listUrls({ oldIp, newIp, names }: Extract<NodeOperation, { kind: "etcd-urls" }>): Steps {
  const urls = { old: [oldIp], both: [oldIp, newIp], new: [newIp] }[names].map(peerUrl).join(",");
  const endpoint = isIPv6(oldIp) ? " --endpoints https://[::1]:2379" : "";
  const pki = `${HOME}/pki/etcd`;
  return [
    "set the peer URLs of this etcd member",
    `\`e="crictl exec $(crictl ps -q --name '^etcd$') etcdctl${endpoint} --cacert ${pki}/ca.crt --cert ${pki}/peer.crt --key ${pki}/peer.key"\``,
    `\`$e member update $($e member list | grep -F -e ${peerUrl(oldIp)} -e ${peerUrl(newIp)} | cut -d, -f1) --peer-urls=${urls}\``,
    "check them in `$e member list`",
  ];
}

function moveNode({ own, second, servers }: NodeMoves, isBack: boolean, hasMember: boolean): Steps {
  const end = isBack ? "oldIp" : "newIp";
  const ip = formatIp(own[end]);
  const pairs = listPairs([own, ...servers, second ?? own], isBack);
  const isReady = `check that \`kubectl get nodes -o wide\` shows this node Ready at ${ip}`;
  if (second !== undefined)
    return [
      `give this kubelet the second address ${formatIp(second[end])}`,
      ...rewriteFiles(pairs, []),
      "check that `kubectl describe node` shows it Ready, without the former address",
      "delete this node's kube-proxy and CNI pods",
    ];
  if (own.oldIp === own.newIp)
    return [
      `point this node at the ${isBack ? "old" : "new"} addresses of the servers`,
      ...rewriteFiles(pairs, API_CLIENTS),
      isReady,
    ];
  const place = servers.findIndex(({ oldIp }) => oldIp === own.oldIp);
  const last = [
    `${isReady} (if it shows another address, give the kubelet --node-ip)`,
    ...(place === 0 ? updateCluster(pairs) : []),
    "delete this node's kube-proxy and CNI pods",
  ];
  if (place < 0) return [`move this worker to ${ip}`, ...rewriteFiles(pairs, []), ...last];
  const [title, pods] = [`move this control plane to ${ip}`, [...API_CLIENTS, "kube-apiserver"]];
  return hasMember
    ? [title, ...rewriteFiles(pairs, [...pods, "etcd"]), `check that ${isHealthy(own.oldIp)}`, ...last]
    : [title, ...(isBack ? [] : [CERTIFY_ALL]), ...rewriteFiles(pairs, pods), ...last];
}

/** For a new virtual IP. Only a control plane has names in its settings. */
function changeEndpoint(host: Host, operation: NodeOperation): Steps {
  const { from, to } = (operation.kind === "owner-acts" && operation.settings) || {};
  if (from?.kind !== "endpoint" || to?.kind !== "endpoint") return [];
  const move = movedEndpoint({ from, to });
  if (move !== null) {
    const own = nodeAddressesOf(host)[0] ?? move.newIp;
    const pairs = listPairs([{ oldIp: own, newIp: own }, move], false);
    return [
      `point this node at ${formatIp(move.newIp)}`,
      ...(to.tlsSans.length > 0
        ? [...rewriteFiles(pairs, API_CLIENTS), ...updateCluster(pairs)]
        : rewriteFiles(pairs, [])),
      "check that `kubectl get nodes` shows this node Ready",
    ];
  }
  const names = [...from.tlsSans, ...from.earlySans, ...to.earlySans];
  const [oldIp, newIp] = names.flatMap((name) => parseIp(name) ?? []);
  if (oldIp === undefined || newIp === undefined) return [];
  return to.earlySans.length === 0
    ? restoreCertificates({ oldIp, newIp })
    : [
        `add ${names.join(" and ")} to this API server's certificate`,
        ...renewCertificates(backupOf({ oldIp, newIp }), false),
      ];
}

const API_CLIENTS = ["kube-controller-manager", "kube-scheduler"];

/** Restarts the kubelet and these static pods. The kubelet is stopped meanwhile, because it would run a half-written manifest. */
function rewriteFiles(pairs: string, pods: readonly string[]): Steps {
  return [
    `\`systemctl stop kubelet && ${RENUMBER} files ${pairs}\`, which lists the files that it changes; edit those outside kubeadm's default paths yourself`,
    ...(pods.length === 0 ? [] : [stopContainers(pods.join(" "))]),
    "`systemctl daemon-reload && systemctl restart kubelet`",
  ];
}

/** With external etcd no earlier step has the certificates, and the first server to move may already name another's new address. */
const CERTIFY_ALL = `before the first control plane moves, give each that will move a certificate for its old and new address: ${renewCertificates("/root/pki-old", false).join(", then ")}`;

function updateCluster(pairs: string): Steps {
  return [
    `once per cluster (this also updates controlPlaneEndpoint if it is one of these addresses): \`k="${KUBECTL}"; for m in kube-system/{kube-proxy,kubeadm-config} kube-public/cluster-info; do $k -n \${m%/*} get cm \${m#*/} -o yaml | ${RENUMBER} $m ${pairs} | $k replace -f -; done && $k -n kube-system rollout restart ds kube-proxy\``,
    "make the same change in kubeconfigs outside the nodes, and in any load balancer or DNS record used as the controlPlaneEndpoint",
  ];
}

function stopContainers(names: string): string {
  return `\`for c in ${names}; do crictl ps -q --name "^$c$" | xargs -r crictl stop; done\` (the kubelet starts them again)`;
}

/** The node's own pair comes first, even if its address stays: the host program then leaves etcd's manifest alone. */
function listPairs(moves: readonly NodeMove[], isBack: boolean): string {
  const pairs = moves.map(({ oldIp, newIp }) =>
    (isBack ? [newIp, oldIp] : [oldIp, newIp]).map(formatIp).join(" "),
  );
  return [...new Set(pairs)].join(" ");
}

function backupOf({ oldIp }: NodeMove): string {
  return `/root/pki-${formatIp(oldIp)}`;
}
