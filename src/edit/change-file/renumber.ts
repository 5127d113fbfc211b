import type { NewAddress, Wish } from "#formats/change/index.js";
import { moveManifests } from "#formats/pins/index.js";
import { tellNetworks } from "#model/index.js";
import {
  contains,
  covers,
  FAMILIES,
  familyOf,
  formatIp,
  formatPrefix,
  type Ip,
  isIPv6,
  moveIp,
  type Prefix,
  prefix,
  replaceIps,
} from "#model/ip/index.js";
import type { SubnetMove } from "#model/pools/index.js";
import type { EditedTexts } from "./edit-hosts.js";
import type { Granting } from "./granting.js";
import { aimedText, type HostAim } from "./host-aim.js";
import { mistake } from "./messages.js";
import { isOtherAddressOfNode } from "./node-network.js";
import { addressesInScope, blameUnread } from "./scope.js";
import { renumberVips } from "./virtual-address.js";

/** Moves the addresses of the hosts from one network into another, keeping their host parts; gateways, next hops and node addresses among them follow. */
export function renumberNetwork(entry: Granting, request: Extract<Wish, { kind: "renumber" }>): void {
  const { from, to, source } = request;
  const granting = { ...entry, scope: { ...entry.scope, within: entry.scope.within ?? from } };
  const moved = new Map(
    granting.aims
      .flatMap((aim) => addressesInScope(granting, aim, familyOf(from.address)))
      .filter(({ ip }) => contains(from, ip))
      .map(({ ip }) => [ip, moveIp(ip, from.length, to.address)]),
  );
  const isDone = granting.aims.some((aim) => aim.addresses.some(({ ip }) => contains(to, ip)));
  if (moved.size === 0 && !isDone && granting.refusals.length === 0) {
    const has = granting.aims.flatMap((aim) => aim.addresses.map(aimedText));
    granting.issues.push(
      blameUnread(granting.aims, source) ??
        mistake.noAddress(source, null, `in \`${formatPrefix(from)}\``, has),
    );
  }
  if (leavesSubnet(granting, from, moved)) {
    granting.renumbered.push({ from, to });
    for (const [old, young] of renumberVips(granting, { from, to }, source)) moved.set(old, young);
  }
  for (const aim of granting.aims) follow(granting, aim, moved);
  followNodes(granting, moved);
  if (isIPv6(from.address)) followSubnets(granting, request, [...moved.keys()]);
}

/** A site's prefix holds several subnets. A route to one follows it once all known addresses there have moved. */
function followSubnets({ aims, byHost }: Granting, { from, to }: SubnetMove, moved: readonly Ip[]): void {
  const left = [...byHost.values()].flatMap(({ addresses }) =>
    addresses.filter(({ ip }) => contains(from, ip)),
  );
  const hasMoved = (subnet: Prefix): boolean =>
    covers(from, subnet) &&
    moved.some((ip) => contains(subnet, ip)) &&
    !left.some(({ ip }) => contains(subnet, ip));
  for (const aim of aims)
    aim.routes = aim.routes.map(({ route, was }) => {
      if (!hasMoved(route.destination)) return { route, was };
      const address = moveIp(route.destination.address, from.length, to.address);
      return { route: { ...route, destination: { ...route.destination, address } }, was };
    });
}

/** Whether a subnet has nodes, and all of them move. */
function leavesSubnet({ fleet, byHost }: Granting, subnet: Prefix, moved: ReadonlyMap<Ip, Ip>): boolean {
  const inside = fleet.clusters
    .flatMap(({ servers, agents }) => [...servers, ...agents])
    .flatMap(({ host }) => byHost.get(host)?.addresses ?? [])
    .filter(({ ip }) => contains(subnet, ip));
  return inside.length > 0 && inside.every(({ ip }) => moved.has(ip));
}

/** Gives single hosts new addresses. */
export function renumberHosts(granting: Granting, requests: readonly NewAddress[]): void {
  const moved = new Map<Ip, Ip>();
  for (const request of requests) {
    const aim = granting.aims.find(({ host }) => host.id === request.host);
    if (aim !== undefined) planMove(granting, aim, request, moved);
  }
  for (const aim of granting.aims) {
    follow(granting, aim, moved);
    const length = requests.find(({ host }) => host === aim.host.id)?.length ?? null;
    const ips = requests.filter(({ host }) => host === aim.host.id).map(({ ip }) => ip);
    if (length !== null)
      aim.addresses = aim.addresses.map((each) => (ips.includes(each.ip) ? { ...each, length } : each));
  }
  followNodes(granting, moved);
}

function planMove(granting: Granting, aim: HostAim, request: NewAddress, moved: Map<Ip, Ip>): void {
  const candidates = addressesInScope(granting, aim, familyOf(request.ip));
  const [only] = candidates;
  const { source } = request;
  const held = candidates.find(({ ip }) => ip === request.ip);
  if (held !== undefined) {
    if (candidates.length > 1 && request.length === null && isOtherAddressOfNode(granting, aim, held.ip))
      granting.refusals.push({
        host: aim.host.id,
        message: `It has ${aimedText(held)} already, and \`renumber\` does not choose the address that its cluster uses.`,
        hint: `To run the cluster on that network, write \`{ cluster: NAME, nodeNetwork: ${formatPrefix(prefix(held.ip, held.length))} }\`.`,
        source,
      });
    return;
  }
  if (only === undefined) {
    const has = aim.addresses.map(aimedText);
    granting.issues.push(
      blameUnread([aim], source) ??
        mistake.noAddress(source, aim.host.id, isIPv6(request.ip) ? "for IPv6" : "to change", has),
    );
  } else if (candidates.length > 1)
    granting.issues.push(mistake.severalAddresses(source, aim.host.id, candidates.map(aimedText)));
  else moved.set(only.ip, request.ip);
}

/** Updates a host's references to a moved address: its own addresses, its gateways and next hops, and its k3s addresses. */
function follow(granting: Granting, aim: HostAim, moved: ReadonlyMap<Ip, Ip>): void {
  const own = new Set(FAMILIES.flatMap((family) => addressesInScope(granting, aim, family)));
  const next = (ip: Ip): Ip => moved.get(ip) ?? ip;
  const withGateway = <T extends { readonly gateway: Ip | null }>(route: T): T =>
    route.gateway === null ? route : { ...route, gateway: next(route.gateway) };
  aim.addresses = aim.addresses.map((each) => (own.has(each) ? { ...each, ip: next(each.ip) } : each));
  aim.defaults = aim.defaults.map(withGateway);
  aim.routes = aim.routes.map(({ route, was }) => ({ route: withGateway(route), was }));
  aim.server &&= replaceIps(aim.server, (ip) => moved.get(ip));
  aim.nodeIps = aim.nodeIps.map(next);
  const earlier = [...aim.moved].map(([from, to]) => [from, next(to)] as const);
  aim.moved = new Map([...moved, ...earlier]);
}

/** A route to pods or Services is meant for a node, so it follows that node also on hosts that the entry does not select. */
function followNodes({ fleet, byHost, aims }: Granting, moved: ReadonlyMap<Ip, Ip>): void {
  const configurations = new Map([...byHost].map(([id, aim]) => [id, aim.configuration]));
  const networks = fleet.clusters.flatMap((cluster) => {
    const told = tellNetworks(cluster, configurations);
    return [cluster.podCidr, cluster.serviceCidr, ...(told.podCidrs ?? []), ...(told.serviceCidrs ?? [])];
  });
  const selected = new Set(aims);
  for (const aim of byHost.values()) {
    if (selected.has(aim)) continue;
    aim.routes = aim.routes.map(({ route, was }) => {
      const gateway = route.gateway === null ? undefined : moved.get(route.gateway);
      const follows = gateway !== undefined && networks.some((each) => covers(each, route.destination));
      return { route: follows ? { ...route, gateway } : route, was };
    });
  }
}

/** Addresses that a change gives up: a host had them, and none has them any more. One that is left to DHCP may come back. */
export function givenUp(aims: readonly HostAim[]): ReadonlySet<string> {
  const kept = new Set(aims.flatMap((aim) => aim.addresses.map(({ ip }) => ip)));
  const had = aims.flatMap((aim) =>
    aim.facts.addresses.flatMap(({ ip, link }) => (aim.dhcp.get(link) && !isIPv6(ip) ? [] : ip)),
  );
  return new Set(had.filter((ip) => !kept.has(ip)).map(formatIp));
}

/** Moves the pools and Services of manifests with their subnet. A plan does the same in the cluster. */
export function renumberManifests(
  { renumbered }: Pick<Granting, "renumbered">,
  readManifests: () => ReadonlyMap<string, string>,
  { texts }: EditedTexts,
): void {
  if (renumbered.length === 0) return;
  for (const [path, text] of moveManifests(readManifests(), renumbered)) texts.set(path, text);
}
