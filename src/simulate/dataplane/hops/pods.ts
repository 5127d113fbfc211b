import { hasRole, mayHaveRole } from "#model/index.js";
import { contains, type Ip, type Prefix, prefix, wideBitsOf, wideSpanOf } from "#model/ip/index.js";
import type { BridgePass, BridgePort } from "../netfilter/bridge.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { isFlowTarget } from "../routing/owners.js";
import { lookupRoute } from "../routing/route-lookup.js";
import type { World } from "../walk/world.js";

/** A pod or container: not a fleet host, but an address behind a host's link that replies and has no firewall rules. */
export interface Pod {
  readonly address: Ip;
  /** The node's link to it: the bridge of all its pods, or the pod's own. */
  readonly link: CompiledLink;
  /** A port of that bridge, which represents the pod's port. */
  readonly port: CompiledLink | null;
}

/**
 * The pod that a node reaches over this link, or null. Any address in a pod bridge's network counts as a pod while the bridge has a
 * carrier.
 */
export function podBehind(world: World, state: CompiledHost, link: CompiledLink, address: Ip): Pod | null {
  if (world.owners.has(address) || !isAlive(link)) return null;
  const leadsOut = (each: CompiledLink): boolean =>
    each.link.type.kind === "ethernet" && isAlive(each) && !world.isWired(state.host.id, each.name);
  if (link.link.type.kind !== "bridge") {
    const isRouted =
      hasRole(link.name, "pod", "veth") &&
      leadsOut(link) &&
      state.host.routes.some(
        (route) =>
          route.link === link.name &&
          route.destination.length === state.family.bits &&
          route.destination.address === address,
      );
    return isRouted ? { address, link, port: null } : null;
  }
  const isOfPods =
    mayHaveRole(link.name, "pod-bridge") ||
    hasRole(link.name, "container-bridge", "guest-bridge") ||
    state.host.owners?.podNetworks.some((network) => contains(network, address)) === true;
  if (!isOfPods || !link.addresses.some(({ ip, length }) => isInside(prefix(ip, length), address)))
    return null;
  const ports = state.links.filter((each) => each.link.master === link.name);
  // Files list no individual pods, and a plan omits them.
  const port =
    ports.length === 0 && !hasRole(link.name, "container-bridge", "guest-bridge")
      ? link
      : ports.find(leadsOut);
  return port === undefined ? null : { address, link, port };
}

function isInside(network: Prefix, ip: Ip): boolean {
  if (!contains(network, ip) || !isFlowTarget({ ip })) return false;
  return ip !== network.address && wideBitsOf(ip) < wideSpanOf(network).to;
}

/** The pod of a node that has this address, or null. */
export function podAt(world: World, state: CompiledHost, address: Ip): Pod | null {
  const found = lookupRoute(state, {
    source: state.family.unspecified,
    destination: address,
    incoming: null,
    outgoing: null,
  });
  const link =
    found.kind === "found" && found.route.link !== null ? state.linkByName.get(found.route.link) : undefined;
  if (link?.name === "cilium_host" && found.kind === "found")
    return ciliumPod(world, link, address, found.route.destination);
  return link === undefined ? null : podBehind(world, state, link, address);
}

/** Cilium routes the pods of all nodes into its own link; those of this node are in the network of that link's address. */
function ciliumPod(world: World, link: CompiledLink, address: Ip, network: Prefix): Pod | null {
  return !world.owners.has(address) && link.addresses.some(({ ip }) => contains(network, ip))
    ? { address, link, port: null }
    : null;
}

/**
 * The address of some pod on a node, or null. On a bridge it is the network's last address, which is allocated last and so appears in
 * no policy.
 */
export function somePodOf(world: World, state: CompiledHost): Ip | null {
  const candidates = state.host.routes.flatMap(({ type, link, destination: { address, length } }) => {
    if (type !== "unicast" || hasRole(link, "container-bridge", "guest-bridge")) return [];
    return [
      length === state.family.bits ? address : state.family.fromBits(wideSpanOf({ address, length }).to - 1n),
    ];
  });
  return candidates.find((address) => podAt(world, state, address) !== null) ?? null;
}

function isAlive({ link }: CompiledLink): boolean {
  return link.isUp && link.hasCarrier;
}

/** A frame's way through the bridge of pods; null stands for the node. */
export function podPasses(host: number, from: Pod | null, to: Pod | null): readonly BridgePass[] {
  const portOf = (pod: Pod | null): BridgePort | null =>
    pod?.port == null ? null : { link: pod.port, isTagged: false, isStandIn: true };
  const pod = from ?? to;
  return pod?.port == null ? [] : [{ host, bridge: pod.link, incoming: portOf(from), outgoing: portOf(to) }];
}
