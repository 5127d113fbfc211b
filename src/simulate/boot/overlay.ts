import {
  type BootResult,
  buildOverlayTable,
  clustersIn,
  DISTRIBUTIONS,
  distinctBy,
  type FlannelBackend,
  flannelTunnelOf,
  type Host,
  type HostId,
  type Issue,
  type Snapshot,
  tellNetworks,
  viewOf,
  withWholeView,
} from "#model/index.js";
import { FAMILIES, type Family } from "#model/ip/index.js";
import { assume } from "./assumptions.js";
import type { MacSource } from "./mac.js";
import { findOutrankedLeases } from "./outranked-leases.js";
import { setUpHostGateway } from "./overlay-host-gateway.js";
import { overlayIssue } from "./overlay-issues.js";
import { findOverlayNodes, type OverlayMembers, type StartedNode } from "./overlay-nodes.js";
import { setUpVxlan } from "./overlay-vxlan.js";
import { assignLeases } from "./pod-leases.js";

type WiredMembers = OverlayMembers & Pick<Snapshot, "segments">;

/** The hosts of a cluster with the pod network that flannel makes when it starts. */
export interface BootedOverlay {
  readonly hosts: ReadonlyMap<HostId, Host>;
  readonly issues: readonly Issue[];
  readonly assumptions: readonly string[];
}

/**
 * Adds flannel's state to a cluster's booted hosts: the links and addresses that the kernel accepts, and one table for their routes,
 * neighbours and forwarding entries. A member with no usable address is unchanged. Hosts outside the cluster are not returned.
 */
export function deriveOverlay(members: WiredMembers, macOf: MacSource): BootedOverlay {
  const { cluster } = members;
  const none = (why: string, issues: readonly Issue[] = []): BootedOverlay => ({
    hosts: new Map(),
    issues,
    assumptions: [assume.noOverlay(cluster.name, why)],
  });
  if (!DISTRIBUTIONS[cluster.distribution].hasFlannel && cluster.flannelPods === undefined)
    return none("its distribution does not bring one");
  const backend = backendOf(members);
  if (backend === "none") return none("its flannel backend is `none`");
  if (backend === "wireguard-native") {
    return none("its flannel backend is `wireguard-native`", [overlayIssue.notModelled(cluster, backend)]);
  }
  const told = tellNetworks(cluster, members.configurations);
  const hosts = new Map(members.hosts);
  const halves = FAMILIES.flatMap((family) =>
    clustersIn([told], family).map((own) => {
      const half = deriveInFamily({ ...members, hosts, cluster: own }, { backend, macOf, family });
      for (const [id, view] of half.hosts) hosts.set(id, withWholeView(hosts.get(id) ?? view, view));
      return half;
    }),
  );
  return {
    hosts: new Map([...hosts].filter(([id, host]) => host !== members.hosts.get(id))),
    issues: distinctBy(
      halves.flatMap(({ issues }) => issues),
      ({ message }) => message,
    ),
    assumptions: [...halves.flatMap(({ assumptions }) => assumptions), assume.podBridge(cluster.name)],
  };
}

/** Returns the views of the hosts. */
function deriveInFamily(members: WiredMembers, laying: Omit<Laying, "nodes">): BootedOverlay {
  const { cluster } = members;
  const leases = assignLeases(cluster, cluster.podCidr);
  const found = findOverlayNodes(members, leases.leases, cluster.podCidr);
  const outranked = findOutrankedLeases({ ...members, backend: laying.backend }, found.nodes);
  const laid = setUpAll(members, { ...laying, nodes: found.nodes });
  const doubts = found.issues
    .flatMap((issue) => overlayIssue.leasedPeer(issue, flannelTunnelOf(laying.family)))
    .slice(0, 1);
  const withDoubt = (host: Host): Host =>
    doubts.length === 0 ? host : { ...host, unmodelled: [...host.unmodelled, ...doubts] };
  return {
    hosts: new Map(
      [...found.leased, ...laid.map(({ host }) => withDoubt(host))].map((host) => [host.id, host]),
    ),
    issues: [...leases.issues, ...found.issues, ...outranked, ...laid.flatMap((each) => each.issues)],
    assumptions: leases.isGuessed ? [assume.podLeases(cluster.name, leases.leases)] : [],
  };
}

interface Laying {
  readonly nodes: readonly StartedNode[];
  readonly backend: "vxlan" | "host-gw";
  readonly macOf: MacSource;
  readonly family: Family;
}

function setUpAll(
  { hosts }: OverlayMembers,
  { backend, nodes, macOf, family }: Laying,
): readonly BootResult[] {
  const rows = nodes.map(({ host, subnet, address }) => {
    return { host, subnet, mac: backend === "vxlan" ? macOf(host, flannelTunnelOf(family)) : null, address };
  });
  const table = buildOverlayTable(backend, rows);
  const setUp = backend === "vxlan" ? setUpVxlan : setUpHostGateway;
  return nodes.flatMap((node) => {
    const host = hosts.get(node.host);
    return host === undefined ? [] : [setUp(viewOf(host, family), { node, table, macOf })];
  });
}

/** flannel's backend, from a cluster's servers or else the fleet file. The checks report servers that disagree. */
export function backendOf({ cluster, configurations }: Omit<OverlayMembers, "hosts">): FlannelBackend {
  const [first] = cluster.servers.flatMap(({ host }) => configurations.get(host)?.k3s?.flannelBackend ?? []);
  return first ?? cluster.backend;
}
