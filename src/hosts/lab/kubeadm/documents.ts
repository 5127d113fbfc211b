import { KUBERNETES } from "../root/index.js";
import type { LabCluster, LabNode } from "./lab-cluster.js";

/** What lets a node join. */
export type JoinSecrets = Readonly<Record<"token" | "certificateKey", string>>;

const apiVersion = "kubeadm.k8s.io/v1beta4";

/** The configuration of `kubeadm init`. */
export function initDocuments(
  cluster: LabCluster,
  { token, certificateKey }: JoinSecrets,
): readonly object[] {
  const [first] = cluster.nodes;
  return [
    {
      apiVersion,
      kind: "InitConfiguration",
      bootstrapTokens: [{ token }],
      certificateKey,
      localAPIEndpoint: { advertiseAddress: first.address },
      nodeRegistration: registration(first),
    },
    clusterConfiguration(cluster),
    KUBELET,
    {
      apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
      kind: "KubeProxyConfiguration",
      mode: cluster.proxyMode,
      // The size of the table belongs to the whole machine.
      conntrack: { maxPerCore: 0 },
    },
  ];
}

/** The configuration of `kubeadm join`. */
export function joinDocument(
  cluster: LabCluster,
  node: LabNode,
  { token, certificateKey }: JoinSecrets,
): object {
  const bootstrapToken = { apiServerEndpoint: endpointOf(cluster), token, unsafeSkipCAVerification: true };
  const controlPlane = { certificateKey, localAPIEndpoint: { advertiseAddress: node.address } };
  return {
    apiVersion,
    kind: "JoinConfiguration",
    discovery: { bootstrapToken },
    nodeRegistration: registration(node),
    ...(node.isServer ? { controlPlane } : {}),
  };
}

/** A kubelet detects only one address, and prefers IPv4. */
function registration({ address, secondAddress, hasDefaultRoute }: LabNode): object {
  const nodeIp = [address, secondAddress ?? []].flat().join();
  return {
    imagePullPolicy: "Never",
    // They are about this machine, not about the node.
    ignorePreflightErrors: ["SystemVerification", "NumCPU", "Mem"],
    taints: [],
    kubeletExtraArgs: flags(hasDefaultRoute && !nodeIp.includes(":") ? {} : { "node-ip": nodeIp }),
  };
}

/** The timers are slow, so that a busy machine causes no elections. */
function clusterConfiguration(cluster: LabCluster): object {
  const etcd = { "heartbeat-interval": "500", "election-timeout": "5000" };
  const election = { "leader-elect-lease-duration": "30s", "leader-elect-renew-deadline": "25s" };
  const servers = cluster.nodes.filter(({ isServer }) => isServer);
  return {
    apiVersion,
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${KUBERNETES.version}`,
    imageRepository: KUBERNETES.repository,
    ...(servers.length > 1 ? { controlPlaneEndpoint: endpointOf(cluster) } : {}),
    networking: { podSubnet: cluster.podCidr, serviceSubnet: cluster.serviceCidr },
    etcd: { local: { imageTag: KUBERNETES.etcdTag, extraArgs: flags(etcd) } },
    dns: { imageTag: `v${KUBERNETES.coreDns}` },
    scheduler: { extraArgs: flags(election) },
    controllerManager: { extraArgs: flags({ ...election, "allocate-node-cidrs": "false" }) },
  };
}

function endpointOf({ nodes: [first] }: LabCluster): string {
  return first.address.includes(":") ? `[${first.address}]:6443` : `${first.address}:6443`;
}

function flags(values: Readonly<Record<string, string>>): readonly object[] {
  return Object.entries(values).map(([name, value]) => ({ name, value }));
}

/** The swap and the disk are this machine's, and an image that is collected cannot be pulled again. */
const KUBELET = {
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  cgroupDriver: "cgroupfs",
  failSwapOn: false,
  imageGCHighThresholdPercent: 100,
  evictionHard: { "nodefs.available": "0%", "nodefs.inodesFree": "0%", "imagefs.available": "0%" },
};

const labels = { app: "lab-pod" };
const containers = [{ name: "pause", image: `${KUBERNETES.repository}/pause:${KUBERNETES.pauseTag}` }];
const RBAC = "rbac.authorization.k8s.io";

/** A pod on each node, without which it has no pod bridge; and the right of `standin/kubeadm/pod-routes` to list the nodes. */
export const POD_NETWORK: readonly object[] = [
  {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name: "lab-pod", namespace: "kube-system" },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  },
  {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRole",
    metadata: { name: "pod-routes" },
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["list"] }],
  },
  {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "pod-routes" },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "pod-routes" },
    subjects: [{ apiGroup: RBAC, kind: "Group", name: "system:nodes" }],
  },
];
