import {
  type BootResult,
  buildOverlayTable,
  DISTRIBUTIONS,
  type FlannelBackend,
  type Host,
  type HostId,
  type Issue,
} from "#model/index.js";
import type { Prefix } from "#model/ip/index.js";
import { assume } from "./assumptions.js";
import type { MacSource } from "./mac.js";
import { setUpHostGateway } from "./overlay-host-gateway.js";
import { overlayIssue } from "./overlay-issues.js";
import { findOverlayNodes, type OverlayMembers, type StartedNode } from "./overlay-nodes.js";
import { setUpVxlan, VXLAN } from "./overlay-vxlan.js";
import { assignLeases } from "./pod-leases.js";

/** The hosts of a cluster with the pod network that flannel makes when k3s starts. */
export interface BootedOverlay {
  readonly hosts: ReadonlyMap<HostId, Host>;
  readonly issues: readonly Issue[];
  readonly assumptions: readonly string[];
}

/**
 * Adds flannel's state to a cluster's booted hosts: the links and addresses that the kernel accepts, and one table for their routes,
 * neighbours and forwarding entries. A member with no usable address is unchanged. Hosts outside the cluster are not returned.
 */
export function deriveOverlay(members: OverlayMembers, macOf: MacSource): BootedOverlay {
  const { cluster } = members;
  const none = (why: string, issues: readonly Issue[] = []): BootedOverlay => ({
    hosts: new Map(),
    issues,
    assumptions: [assume.noOverlay(cluster.name, why)],
  });
  if (!DISTRIBUTIONS[cluster.distribution].hasFlannel) return none("the cluster does not run k3s");
  const [backend, podCidr] = [backendOf(members), podNetworkOf(members)];
  if (backend === "none") return none("its flannel backend is `none`");
  if (backend === "wireguard-native") {
    return none("its flannel backend is `wireguard-native`", [overlayIssue.notModelled(cluster, backend)]);
  }
  const leases = assignLeases(cluster, podCidr);
  const found = findOverlayNodes(members, leases.leases, podCidr);
  const laid = setUpAll(members, { nodes: found.nodes, backend, macOf });
  const doubts = found.issues.flatMap(overlayIssue.leasedPeer).slice(0, 1);
  const withDoubt = (host: Host): Host =>
    doubts.length === 0 ? host : { ...host, unmodelled: [...host.unmodelled, ...doubts] };
  return {
    hosts: new Map(
      [...found.leased, ...laid.map(({ host }) => withDoubt(host))].map((host) => [host.id, host]),
    ),
    issues: [...leases.issues, ...found.issues, ...laid.flatMap((each) => each.issues)],
    assumptions: [
      ...(leases.isGuessed ? [assume.podLeases(cluster.name, leases.leases)] : []),
      assume.podBridge(cluster.name),
    ],
  };
}

interface Laying {
  readonly nodes: readonly StartedNode[];
  readonly backend: "vxlan" | "host-gw";
  readonly macOf: MacSource;
}

function setUpAll({ hosts }: OverlayMembers, { backend, nodes, macOf }: Laying): readonly BootResult[] {
  const rows = nodes.map(({ host, subnet, address }) => {
    return { host, subnet, mac: backend === "vxlan" ? macOf(host, VXLAN) : null, address };
  });
  const table = buildOverlayTable(backend, rows);
  const setUp = backend === "vxlan" ? setUpVxlan : setUpHostGateway;
  return nodes.flatMap((node) => {
    const host = hosts.get(node.host);
    return host === undefined ? [] : [setUp(host, { node, table, macOf })];
  });
}

/** A cluster's pod network, from its servers or else the fleet file. */
export function podNetworkOf({ cluster, configurations }: Omit<OverlayMembers, "hosts">): Prefix {
  const [first] = cluster.servers.flatMap(({ host }) => configurations.get(host)?.k3s?.podCidr ?? []);
  return first ?? cluster.podCidr;
}

/** Likewise for flannel's backend, which agents take from the servers. The checks report servers that disagree. */
export function backendOf({ cluster, configurations }: Omit<OverlayMembers, "hosts">): FlannelBackend {
  const [first] = cluster.servers.flatMap(({ host }) => configurations.get(host)?.k3s?.flannelBackend ?? []);
  return first ?? cluster.backend;
}
