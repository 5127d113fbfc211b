import { POD_NETWORKS } from "#model/software/index.js";
import type { Host } from "./host.js";
import { MAIN_TABLE } from "./host.js";
import type { Link } from "./link.js";
import { linkOf } from "./link-lookup.js";
import { hasRole, mayHaveRole } from "./link-role.js";

/**
 * The MTU of the pods that run on a node: that of their own links, else of their bridge or the CNI's tunnel or settings. Where the model has
 * none of these, pods are taken to fill the node's interface, as every CNI has them do by default. null: the node has no such interface, or
 * its pods follow the node's MTU.
 */
export function findPodMtu(node: Host): number | null {
  if (podsFollowMtu(node)) return null;
  const tunnels = node.links.filter(({ name, isUp }) => isUp && hasRole(name, "pod-gateway"));
  return (
    plannedPodMtu(node) ??
    node.owners?.podMtu ??
    findPodLinkMtu(node) ??
    findPodBridgeMtu(node) ??
    largestMtu(tunnels) ??
    node.podNetwork?.mtu ??
    findNodeLink(node)?.mtu ??
    null
  );
}

/** Whether the node's pod network gives running pods a new MTU of the node by itself. Settings that were not read may prevent that. */
function podsFollowMtu({ podNetwork: setup }: Host): boolean {
  if (setup === undefined || setup.mtu !== undefined || setup.isPartlyRead) return false;
  const { modes = [] } = POD_NETWORKS.find(({ name }) => name === setup.name)?.podNetwork ?? {};
  return modes.some(({ name, followsMtu }) => followsMtu && setup.modes.includes(name));
}

/** The MTU of a node's pods in one stage of a plan that changes it; otherwise undefined. */
export function plannedPodMtu({ owners }: Host): number | undefined {
  return owners?.settings?.kind === "pod-mtu" ? owners.settings.mtu : undefined;
}

/** The largest MTU among the links of single pods; null where the host shows none. */
export function findPodLinkMtu({ links, addresses }: Host): number | null {
  const isOfPod = ({ name, type, master }: Link): boolean =>
    type.kind === "ethernet" &&
    hasRole(name, "pod", "veth") &&
    (master === null
      ? addresses.every(({ link, length }) => link !== name || length === 32)
      : mayHaveRole(master, "pod-bridge"));
  return largestMtu(links.filter(isOfPod));
}

/** The MTU of the pods' bridge, which new pods get; null where the host has none. */
export function findPodBridgeMtu({ links }: Host): number | null {
  return largestMtu(links.filter(({ name }) => mayHaveRole(name, "pod-bridge")));
}

/** The interface that the pod network runs over: the one that the node announces, else that of its default route. */
export function findNodeLink(node: Host): Link | null {
  const byDefault = node.routes.find(
    ({ table, destination }) => table === MAIN_TABLE && destination.length === 0,
  );
  const first = node.addresses.find(({ scope }) => scope === "global");
  const name = node.owners?.announced?.link ?? byDefault?.link ?? first?.link;
  return name === undefined ? null : linkOf(node, name);
}

function largestMtu(links: readonly Link[]): number | null {
  return links.length === 0 ? null : links.reduce((most, { mtu }) => Math.max(most, mtu), 0);
}
