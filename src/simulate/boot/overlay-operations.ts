import {
  applyOperation,
  type BootResult,
  familyOfHost,
  findPeer,
  type Host,
  type Issue,
  linkName,
  linkOf,
  MAIN_TABLE,
  type Operation,
  type Overlay,
  type OverlayNode,
  type OverlayTable,
  operation,
  type Route,
  routeToPeer,
} from "#model/index.js";
import { formatPrefix, type Mac, offsetIp } from "#model/ip/index.js";
import type { MacSource } from "./mac.js";
import { overlayIssue } from "./overlay-issues.js";
import type { StartedNode } from "./overlay-nodes.js";

/** One node, and the table of all nodes of its cluster. */
export interface Laying {
  readonly node: StartedNode;
  readonly table: OverlayTable;
  readonly macOf: MacSource;
}

const BRIDGE = linkName("cni0");

/** The bridge of a node's pods with the second address of its slice; containernetworking, plugins/main/bridge. */
export function podBridge(
  host: Host,
  node: StartedNode,
  { mtu, mac }: { readonly mtu: number; readonly mac: Mac },
): readonly Operation[] {
  const { source, subnet } = node;
  const operations: readonly Operation[] = [
    {
      kind: "link-add",
      link: {
        name: BRIDGE,
        type: { kind: "bridge", isVlanAware: false },
        mac,
        mtu,
        isUp: false,
        hasCarrier: true,
        master: null,
        isNoArp: false,
        source,
      },
    },
    {
      kind: "address-add",
      address: operation.address({
        link: BRIDGE,
        ip: offsetIp(subnet.address, 1),
        length: subnet.length,
        source,
      }),
    },
    { kind: "link-up", link: BRIDGE },
  ];
  // Both families share it.
  return operations.slice(host.isIpv6View && linkOf(host, BRIDGE) !== null ? 1 : 0);
}

/** The kernel operation that flannel runs for a peer's pods. */
export function routeOf(overlay: Overlay, peer: OverlayNode): Operation {
  return { kind: "route-replace", route: routeToPeer(overlay, peer) };
}

/** Adds the entries of a host's peers, if any. Their routes replace its own routes to the same networks. */
export function withOverlay(host: Host, overlay: Overlay): Host {
  if (overlay.table.nodes.length < 2) return host;
  const isReplaced = ({ table, metric, destination }: Route): boolean =>
    table === MAIN_TABLE &&
    metric === familyOfHost(host).defaultMetric &&
    findPeer(host.id, overlay, destination.address)?.subnet.length === destination.length;
  return { ...host, routes: host.routes.filter((route) => !isReplaced(route)), overlay };
}

/** Runs operations in order. As in flannel, a refusal is reported and the rest continue. */
export function carryOut(host: Host, node: StartedNode, operations: readonly Operation[]): BootResult {
  const issues: Issue[] = [];
  let current = host;
  for (const each of operations) {
    const applied = applyOperation(current, each);
    if (applied.ok) current = applied.value;
    else issues.push(overlayIssue.refused(node.source, node.host, describe(each), applied.error));
  }
  return { host: current, issues };
}

function describe(refusedOne: Operation): string {
  switch (refusedOne.kind) {
    case "link-add":
      return `interface \`${refusedOne.link.name}\``;
    case "address-add":
      return `address on \`${refusedOne.address.link}\``;
    case "route-replace":
      return `route to \`${formatPrefix(refusedOne.route.destination)}\``;
    default:
      return `operation \`${refusedOne.kind}\``;
  }
}
