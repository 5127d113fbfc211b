import { type Flow, type Host, type HostId, type Link, networkOf } from "#model/index.js";
import { contains, type Ip, isLinkLocalIp } from "#model/ip/index.js";
import {
  buildChooser,
  compileHost,
  type Exchange,
  type ExchangeOutcome,
  startWalk,
  type World,
  walkExchange,
} from "#simulate/dataplane/index.js";
import { isIpTunnel, mayBeTunnel } from "./tunnels.js";
import { findWay, listKeys } from "./ways.js";

/** What is known of a flow's way. */
export interface Course {
  /** Its two ends, and the hosts that the model follows it through. */
  readonly passed: ReadonlySet<HostId>;
  /** The sources, destinations and next hops of its packets. */
  readonly addresses: readonly Ip[];
  /** The addresses of routers from which those hosts may get its packets, and the ARP requests before them. */
  readonly lastHops: readonly Ip[];
  /** The sender has addresses that are not known. */
  readonly hasOpenSource: boolean;
  /** The tunnels that it may take. */
  readonly tunnels: readonly { readonly host: HostId; readonly link: Link }[];
  /** Its own packets meet no other router and no bridge: both ends send them into a tunnel, or no host has the destination yet. */
  readonly isEnclosed: boolean;
}

/** The current network. `claims` has the addresses that a host gains or loses in the change. */
export interface CurrentNetwork {
  readonly world: World;
  readonly routers: ReadonlySet<HostId>;
  readonly claims: ReadonlyMap<Ip, HostId>;
}

/** Follows a flow as far as the model can. */
export function followFlow(
  { world, routers, claims }: CurrentNetwork,
  { from, to, port, pod }: Flow,
): Course {
  const stateOf = (id: HostId): readonly Host[] =>
    world.hosts[world.indexOf.get(id) ?? -1]?.stages.map(({ host }) => host) ?? [];
  const nameOf = (host: number): HostId | [] => world.hosts[host]?.id ?? [];
  const outcomes = listOutcomes(world, { host: world.indexOf.get(from) ?? 0, to, port, pod });
  const transfers = outcomes.flatMap((outcome) => outcome.transfers);
  const chosen = outcomes.flatMap(({ transfers: [first] }) => first?.packet.source ?? []);
  const isChosen = chosen.length > 0 && !chosen.some(isLinkLocalIp);
  const sources = isChosen ? chosen : stateOf(from).flatMap(listGlobalAddresses);
  const owners = (world.owners.get(to) ?? []).flatMap(nameOf);
  const hops = transfers.flatMap(({ host, receiver }) => [host, receiver?.host ?? host].flatMap(nameOf));
  const passed = new Set([from, ...owners, ...hops]);
  const seen = transfers.flatMap(({ packet, nextHop }) => [packet.source, packet.destination, nextHop]);
  const tunnelsOf = (host: HostId, destinations: readonly Ip[]): Course["tunnels"] =>
    destinations.flatMap((ip) => listTunnels(stateOf(host), sources, ip)).map((link) => ({ host, link }));
  const wraps = (host: HostId, destinations: readonly Ip[]): boolean =>
    tunnelsOf(host, destinations).some(({ link }) => isIpTunnel(link));
  const isSealed = wraps(from, [to]) && owners.every((owner) => wraps(owner, sources));
  const isEnclosed = isSealed || (owners.length === 0 && claims.has(to));
  const subnets = [...passed].flatMap(stateOf).flatMap(({ addresses }) => addresses.map(networkOf));
  const lastHops = [...routers]
    .flatMap(stateOf)
    .flatMap(listGlobalAddresses)
    .filter((ip) => !isEnclosed && subnets.some((subnet) => contains(subnet, ip)));
  return {
    passed,
    addresses: [...new Set([to, ...sources, ...seen])],
    lastHops,
    hasOpenSource: !isChosen && stateOf(from).some(hasUnknownAddresses),
    tunnels: [...new Set([...passed, ...routers])].flatMap((host) => tunnelsOf(host, [to, ...sources])),
    isEnclosed,
  };
}

function listOutcomes(world: World, exchange: Exchange): readonly ExchangeOutcome[] {
  const outcomes: ExchangeOutcome[] = [];
  const chooser = buildChooser();
  do outcomes.push(walkExchange(startWalk(world, chooser, false), exchange));
  while (chooser.advance());
  return outcomes;
}

function listGlobalAddresses({ addresses }: Host): readonly Ip[] {
  return addresses.flatMap(({ ip, scope }) => (scope === "host" || isLinkLocalIp(ip) ? [] : ip));
}

/** A host that was read in part is taken to have the addresses that were read, and the plan says so. */
function hasUnknownAddresses(host: Host): boolean {
  const { isPartlyRead, doubt, leases } = compileHost(host);
  return !isPartlyRead && (doubt !== null || leases.length > 0 || listGlobalAddresses(host).length === 0);
}

/** The tunnels into which a host may now send packets for an address. */
function listTunnels(state: readonly Host[], sources: readonly Ip[], destination: Ip): readonly Link[] {
  const [host] = state;
  if (host === undefined || !host.links.some(mayBeTunnel)) return [];
  const ways = listKeys(state, sources, destination).map((key) => findWay(host, key));
  const isOwn = compileHost(host).ownAddresses.has(destination);
  return host.links.filter(
    (link) => !isOwn && mayBeTunnel(link) && ways.some(({ links }) => links.includes(link.name)),
  );
}
