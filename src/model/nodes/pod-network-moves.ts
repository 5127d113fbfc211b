import { contains, formatPrefix, type Ip } from "#model/ip/index.js";
import type { Address, Host } from "../host.js";
import { networkOf } from "../kernel/address-network.js";

import { nodeAddressOf } from "./cluster-ports.js";
import { modesOf } from "./pod-network-modes.js";

/** A node at the start of a change and at its end. */
type NodeEnds = readonly [before: Host, after: Host];

/** The old and new IPv4 subnets of the nodes that move. */
export function findMovedSubnets(nodes: readonly NodeEnds[]): readonly string[] {
  const moved = nodes.flatMap((ends) => {
    const [old, next] = ends.map((host) => addressOn(host, nodeAddressOf(host)));
    return old === undefined || next === undefined || old.ip === next.ip ? [] : [old, next];
  });
  return [...new Set(moved.map((address) => formatPrefix(networkOf(address))))].sort();
}

/**
 * The sources from which nodes must accept their tunnel during a change. A node that holds two addresses sends from the one that fits
 * the peer, and its pod network learns of the new one only after the node has moved.
 */
export function findTunnelSources(nodes: readonly NodeEnds[]): readonly string[] {
  const isChecked = nodes.some(([host]) =>
    modesOf(host.podNetwork).some(({ checksSources }) => checksSources),
  );
  return isChecked && nodes.length > 1 ? findMovedSubnets(nodes) : [];
}

/** Felix restarts for new sources, and keeps its rules meanwhile; Calico, felix/daemon/daemon.go, handledConfigChanges. */
export const FELIX_RESTART_SECONDS = 15;

/** Whether a node's pod network leaves its tunnel out on the way from one address of the node to that of another. */
export function skipsTunnel(host: Host, own: Ip | null, peer: Ip): boolean {
  const address = addressOn(host, own);
  return (
    address !== undefined &&
    contains(networkOf(address), peer) &&
    modesOf(host.podNetwork).some(({ isOnlyAcrossSubnets }) => isOnlyAcrossSubnets)
  );
}

function addressOn({ addresses }: Host, wanted: Ip | null): Address | undefined {
  return addresses.find(({ ip }) => ip === wanted);
}
