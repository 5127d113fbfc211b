import {
  type Cluster,
  type ClusterMember,
  type HostId,
  type Issue,
  issuesOf,
  type LinkName,
  linkName,
  MAIN_TABLE,
  type Refusal,
  type Source,
} from "#model/index.js";
import { formatIPv4, formatPrefix, type IPv4, type Prefix } from "#model/ip/index.js";

const { error, warning, unmodelled } = issuesOf("overlay");

/** Everything that deriving a pod network may have to say; each text gives one issue. */
export const overlayIssue = {
  noSubnetLeft: error.located("no-pod-subnet-left", (member: ClusterMember, podCidr: Prefix) => ({
    source: member.source,
    message: `Expected a slice of \`${formatPrefix(podCidr)}\` for \`${member.host}\`, found none left.`,
    hint: "Widen the pod CIDR, or state each node's slice as `podCidr`.",
  })),
  subnetOutside: error.located(
    "pod-subnet-outside",
    (member: ClusterMember, subnet: Prefix, podCidr: Prefix) => ({
      source: member.source,
      message: `Expected the pod network of \`${member.host}\` inside \`${formatPrefix(podCidr)}\`, found \`${formatPrefix(subnet)}\`.`,
      hint: "Correct `podCidr` of the member or of the cluster.",
    }),
  ),
  noNodeLink: error("no-node-link", (host: HostId) => ({
    message: `Expected a default route on \`${host}\`, by whose link flannel reaches the other nodes, found none.`,
    hint: "Give the host a default route that the kernel accepts, or name the link with `flannel-iface`.",
  })),
  leasedNodeLink: unmodelled.located(
    "leased-node-link",
    (
      host: HostId,
      link: LinkName,
      { source, podCidr }: { readonly source: Source; readonly podCidr: Prefix },
    ) => ({
      source,
      message: `Found that flannel on \`${host}\` takes \`${link}\`, whose address is leased: the pod network of this node is not known.`,
      hint: "Use a live snapshot (`--snapshot`), add the files of the DHCP server with a reservation, or name another link with `flannel-iface`.",
      concerns: "lease",
      lease: { link, kind: "wired", routes: [{ table: MAIN_TABLE, destination: podCidr, metric: 0 }] },
    }),
  ),
  /** The other nodes have a route to the pods of a node that was left out, and nobody knows by what. */
  leasedPeer: (found: Issue): readonly Issue[] =>
    found.lease === undefined ? [] : [{ ...found, lease: { ...found.lease, link: linkName("flannel.1") } }],
  noNodeAddress: error("no-node-address", (host: HostId, link: LinkName) => ({
    message: `Expected a global address on \`${link}\` of \`${host}\`, by which flannel reaches the other nodes, found none.`,
    hint: "Give the link an address, or name another link with `flannel-iface`.",
  })),
  nodeIpElsewhere: warning("node-ip-elsewhere", (host: HostId, nodeIp: IPv4, used: IPv4) => ({
    message: `Expected flannel of \`${host}\` to use the node's own address \`${formatIPv4(nodeIp)}\`, found that it takes \`${formatIPv4(used)}\`, the first of its link.`,
    hint: "Set `flannel-iface` to the link that holds the node's address, and let that address be its first.",
  })),
  refused: error("refused", (host: HostId, what: string, refusal: Refusal) => ({
    message: `Expected the kernel of \`${host}\` to accept flannel's ${what}, found its answer \`${refusal.kernelMessage}\`.`,
    hint: "Put all nodes on one segment and prefix, or use a backend that needs none of this, such as `vxlan`.",
  })),
  notModelled: unmodelled.located("backend", (cluster: Cluster, backend: string) => ({
    source: cluster.source,
    message: `Expected a pod network of \`vxlan\` or \`host-gw\` in \`${cluster.name}\`, found \`${backend}\`, which is not modelled.`,
    hint: "Check the pod network on the live cluster; verdicts on it are not given.",
  })),
} as const;
