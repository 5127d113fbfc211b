import { type Host, type HostId, rowOf } from "#model/index.js";
import { contains, hostsDownward, type Ip, ipv4, ipv6, isIPv6, type Prefix } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";
import { unicastRoute } from "./flow-cause.js";
import { forwardsOn, gatewayRoutes } from "./next-hop.js";
import { tunnelsOf } from "./node-candidates.js";
import { ownersFrom } from "./topology.js";

/** Hosts that forward packets for an unowned address in a loop. */
export interface UnownedLoop {
  readonly to: Ip;
  readonly hosts: readonly HostId[];
}

/**
 * Follows the gateways of each routed network for one unowned address. The source does not matter: each host in a loop would drop its
 * own packet when it returns, but not one from a device outside the fleet.
 */
export function unownedLoops(input: CheckInput): readonly UnownedLoop[] {
  const { ownersOf } = topologyOf(input.snapshot);
  const networks = new Map<string, Prefix>();
  for (const { route } of [...input.snapshot.hosts.values()].flatMap(gatewayRoutes)) {
    networks.set(`${route.destination.address}/${route.destination.length}`, route.destination);
  }
  // If a node's table is not expanded, another node of its class represents it and its pods.
  for (const { id, overlay } of input.snapshot.hosts.values()) {
    const subnet = overlay?.table.backend === "host-gw" ? rowOf(overlay.table, id)?.subnet : undefined;
    if (subnet !== undefined) networks.delete(`${subnet.address}/${subnet.length}`);
  }
  const isFree = (address: Ip): boolean => ownersOf(address).length === 0;
  return [...networks.values()].flatMap((network) => {
    const to = strangerOf(network, isFree);
    return to === null ? [] : loopsTo(input, to).map((hosts) => ({ to, hosts }));
  });
}

/** An address for documentation (RFC 5737, RFC 9637) for the default route, else the highest free host address among the last few. */
function strangerOf(network: Prefix, isFree: (address: Ip) => boolean): Ip | null {
  if (network.length === 0) return isIPv6(network.address) ? ipv6((0x3fffn << 112n) + 1n) : ipv4(0xc0000201);
  let tries = 16;
  for (const candidate of hostsDownward(network)) {
    if (isFree(candidate)) return candidate;
    if (--tries === 0) break;
  }
  return null;
}

/** Each host has at most one next host, so walking from every unvisited host finds each loop once. */
function loopsTo(input: CheckInput, to: Ip): readonly (readonly HostId[])[] {
  const loops: (readonly HostId[])[] = [];
  const seen = new Set<HostId>();
  for (const start of input.snapshot.hosts.values()) {
    const path: HostId[] = [];
    let host: Host | null = start;
    while (host !== null && !seen.has(host.id)) {
      seen.add(host.id);
      path.push(host.id);
      host = nextHost(input, host, to);
    }
    const back = host === null ? -1 : path.indexOf(host.id);
    if (back >= 0) loops.push(path.slice(back));
  }
  return loops;
}

/** Config files do not show the routes that a CNI other than flannel gives a node. */
function isLeftToCni({ booted, configurations }: CheckInput, { id, overlay, owners }: Host, to: Ip): boolean {
  const isFromFiles = booted === null && configurations.has(id);
  return (
    isFromFiles && overlay === undefined && (owners?.podNetworks ?? []).some((pods) => contains(pods, to))
  );
}

function nextHost(input: CheckInput, host: Host, to: Ip): Host | null {
  const route = unicastRoute(input, host.id, to);
  if (route === null || route.gateway === null || route.link === null) return null;
  if (route.destination.length === 0 && isLeftToCni(input, host, to)) return null;
  // wg-quick puts a tunnel's default route ahead of the host's own.
  const isPreferred = (network: Prefix): boolean =>
    contains(network, to) && (network.length > route.destination.length || route.destination.length === 0);
  if (tunnelsOf(input, host).some(({ mayRoute }) => mayRoute.some(isPreferred))) return null;
  const topology = topologyOf(input.snapshot);
  const heard = topology.neighboursOf(host, route.link);
  if (heard.length === 0) return null;
  for (const owner of ownersFrom(input.snapshot, host, route.link, route.gateway)) {
    const link =
      owner.id !== host.id && owner.links.find(({ name }) => topology.neighboursOf(owner, name) === heard);
    if (link) return forwardsOn(owner, link.name) ? owner : null;
  }
  return null;
}
