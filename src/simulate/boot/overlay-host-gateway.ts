import {
  type BootResult,
  countBelow,
  findPeer,
  type Host,
  linkName,
  memoized,
  type Overlay,
  type OverlayNode,
  type OverlayTable,
  peersOf,
} from "#model/index.js";
import { compareIps, type Prefix, wideBitsOf, wideSpanOf } from "#model/ip/index.js";
import { carryOut, type Laying, podBridge, routeOf, withOverlay } from "./overlay-operations.js";

/**
 * Sets up flannel's host-gw on one node: `cni0`, and a route via each other node's address. The kernel refuses a route if that address
 * is not on-link; flannel, pkg/backend/hostgw/hostgw.go.
 */
export function setUpHostGateway(host: Host, { node, table, macOf }: Laying): BootResult {
  const bridge = podBridge(host, node, { mtu: node.mtu, mac: macOf(node.host, linkName("cni0")) });
  const bridged = carryOut(host, node, bridge);
  const overlay: Overlay = { table, link: node.link, apart: [], source: node.source };
  const setUp = (peers: readonly OverlayNode[]): BootResult =>
    carryOut(
      bridged.host,
      node,
      peers.map((peer) => routeOf(overlay, peer)),
    );
  // A pod network that contains the node's address may affect the routes added after it.
  if (findPeer(node.host, overlay, node.address) !== null) {
    const routed = setUp(peersOf(node.host, overlay));
    return { host: routed.host, issues: [...bridged.issues, ...routed.issues] };
  }
  const refused = findRefused(bridged.host, table, (peer) => setUp([peer]).issues.length > 0);
  return {
    host: withOverlay(bridged.host, { ...overlay, apart: refused.map((peer) => peer.host) }),
    issues: [...bridged.issues, ...setUp(refused).issues],
  };
}

const sortByAddress = memoized((table: OverlayTable): readonly OverlayNode[] =>
  [...table.nodes].sort((a, b) => compareIps(a.address, b.address)),
);

/** The kernel treats all gateways between two boundaries of the host's routes and rules alike, so it is queried once per range. */
function findRefused(
  host: Host,
  table: OverlayTable,
  isRefused: (peer: OverlayNode) => boolean,
): readonly OverlayNode[] {
  const nodes = sortByAddress(table);
  const networks = [...host.routes.map(({ destination }) => destination), ...host.rules.map(({ to }) => to)];
  const bounds = networks
    .flatMap(boundsOf)
    .map((bound) => countBelow(nodes, ({ address }) => Number(wideBitsOf(address) - bound), 0));
  const cuts = [...new Set([0, ...bounds, nodes.length])].sort((a, b) => a - b);
  const refused = cuts.flatMap((from, index) => {
    const first = nodes[from];
    return first !== undefined && isRefused(first) ? nodes.slice(from, cuts[index + 1]) : [];
  });
  return refused
    .filter((peer) => peer.host !== host.id)
    .sort((a, b) => compareIps(a.subnet.address, b.subnet.address));
}

function boundsOf(network: Prefix | null): readonly bigint[] {
  return network === null ? [] : [wideSpanOf(network).from, wideSpanOf(network).to + 1n];
}
