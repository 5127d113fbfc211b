/** The programs of a node that runs each in a process of its own. Each comes after those that it needs. */
export const COMPONENT_NAMES = [
  ...["containerd", "crio", "kubelet", "etcd", "kube-apiserver"],
  ...["kube-controller-manager", "kube-scheduler", "kube-proxy", "coredns"],
] as const;

/**
 * - With a process: `running`, `suspended` by a signal, `hung` if it accepts a connection and does not answer, or `disconnected` from the API.
 * - Without one: its unit is `stopped` or `masked`, it has `no-manifest` or `no-pod`, or it is `down` for another reason.
 * - If its Service has no endpoints: `unready` with a process, and `no-endpoints` on a node that has none of its pods.
 * - `unused`: nothing on this node shows that it should run.
 */
export const COMPONENT_STATES = [
  ...["running", "suspended", "hung", "disconnected"],
  ...["stopped", "masked", "no-manifest", "no-pod", "down"],
  ...["unready", "no-endpoints", "unused"],
] as const;

/** One program that is installed on a node. */
export interface NodeComponent {
  readonly name: (typeof COMPONENT_NAMES)[number];
  readonly state: (typeof COMPONENT_STATES)[number];
  readonly pid?: number;
  /** Where it listens for other hosts, if its settings say so. */
  readonly port?: number;
  /** Of the API server: the port of the cluster's endpoint, which may be a load balancer's. */
  readonly endpointPort?: number;
  /** Of the kubelet: the IPv4 address in its `--node-ip`. */
  readonly nodeIp?: string;
  /** Of a running etcd: it has no manifest, so something other than the kubelet has started it. */
  readonly isService?: true;
  /** Of the kubelet: the IPv6 address in its `--node-ip`, as `ip` writes it. */
  readonly nodeIpv6?: string;
  /** With `no-manifest`: where the manifest seems to have been moved. */
  readonly movedTo?: string;
}

/** A host's component, if it is installed and was read. */
export function componentOf(
  host: { readonly components?: readonly NodeComponent[] } | undefined,
  name: NodeComponent["name"],
): NodeComponent | undefined {
  return host?.components?.find((each) => each.name === name);
}
