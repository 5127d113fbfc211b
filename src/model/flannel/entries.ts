import {
  buildLongestPrefixMatch,
  compareIps,
  type Family,
  IPV4,
  type Ip,
  type LongestPrefixMatch,
} from "#model/ip/index.js";
import type { FdbEntry, Neighbour, Route } from "../host.js";
import { type HostId, type LinkName, linkName } from "../identifiers.js";
import { memoized } from "../memoized.js";
import { operation } from "../operation.js";
import type { Overlay, OverlayNode, OverlayTable } from "../overlay.js";

/** The VXLAN link of a family, with the default VNI; flannel, pkg/backend/vxlan/vxlan.go. */
export function flannelTunnelOf(family: Family): LinkName {
  return linkName(family === IPV4 ? "flannel.1" : "flannel-v6.1");
}

/** Makes a table of nodes in any order. */
export function buildOverlayTable(
  backend: OverlayTable["backend"],
  nodes: readonly OverlayNode[],
): OverlayTable {
  return { backend, nodes: [...nodes].sort((a, b) => compareIps(a.subnet.address, b.subnet.address)) };
}

/** The row of a host, or null. */
export function rowOf(table: OverlayTable, host: HostId): OverlayNode | null {
  return indexOf(table).byHost.get(host) ?? null;
}

/** The nodes for which the table gives a host entries. */
export function peersOf(self: HostId, { table, apart }: Overlay): readonly OverlayNode[] {
  const left = new Set([self, ...apart]);
  return table.nodes.filter(({ host }) => !left.has(host));
}

/** The peer with the longest pod network that contains an address, or null. Of two equal ones, the later has replaced the other. */
export function findPeer(self: HostId, { table, apart }: Overlay, address: Ip): OverlayNode | null {
  let found: OverlayNode | null = null;
  indexOf(table).bySubnet.search(address, (nodes) => {
    found = nodes.findLast(({ host }) => host !== self && !apart.includes(host)) ?? null;
    return found !== null;
  });
  return found;
}

/** The route to a peer's pods; flannel, pkg/backend/vxlan/vxlan_network.go and pkg/backend/hostgw/hostgw.go. */
export function routeToPeer(
  { link, source }: Pick<Overlay, "link" | "source">,
  { subnet, mac, address }: OverlayNode,
): Route {
  const way = mac === null ? { gateway: address } : { gateway: subnet.address, isOnlink: true };
  return operation.route({ destination: subnet, link, source, ...way });
}

/** The neighbour entry of a peer's VXLAN link; null under `host-gw`. */
export function neighbourOfPeer(link: LinkName, { subnet, mac }: OverlayNode): Neighbour | null {
  return mac === null ? null : { link, ip: subnet.address, mac, state: "permanent", isProxy: false };
}

/** The forwarding entry that names the far end of the tunnel to a peer; null under `host-gw`. */
export function fdbEntryOfPeer(link: LinkName, { mac, address }: OverlayNode): FdbEntry | null {
  return mac === null ? null : { mac, link, master: null, vlan: null, remote: address, isPermanent: true };
}

interface TableIndex {
  readonly byHost: ReadonlyMap<HostId, OverlayNode>;
  readonly bySubnet: LongestPrefixMatch<OverlayNode>;
}

const indexOf = memoized(buildIndex);

function buildIndex({ nodes }: OverlayTable): TableIndex {
  return {
    byHost: new Map(nodes.map((node) => [node.host, node])),
    bySubnet: buildLongestPrefixMatch(nodes.map((node) => ({ prefix: node.subnet, value: node }))),
  };
}
