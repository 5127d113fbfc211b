import { networkOf, type Route } from "#model/index.js";
import { contains, familyOf, type Ip, isIPv6, isPublicIp } from "#model/ip/index.js";
import { listExits } from "#model/stack/index.js";
import type { Exchange, PacketEnd, World } from "#simulate/dataplane/index.js";
import type { AddressClass, BothSides, Harm, PacketClass } from "./packet-class.js";
import { longestRoute, stateIn, type Walked } from "./send.js";
import type { ComparedSides, Side } from "./sides.js";

/** One outcome on each side for the packets of a class. `exchange` is that of the target. */
export interface Compared extends BothSides<Walked> {
  readonly sides: ComparedSides;
  readonly packets: PacketClass;
  readonly exchange: Exchange;
}

/** VPNs replace the default route by its two halves. */
const HALF = 1;
/** A public network of this size stands for the internet. */
export const PART_OF_INTERNET = 8;

/** Nothing shows that an unused private address exists if only default routes cover it, so a new subnet or route may take it. */
export function isNegligible(harm: Harm, compared: Compared): boolean {
  const { sides, packets, before, after } = compared;
  if (harm.kind === "other-router" && isOverInternet(compared)) return true;
  const hosts = [packets.exchanges.before.host, ...before.path, ...after.path];
  const isUnroutedIn = ({ world }: Side, { kind, sample }: AddressClass, some: readonly number[]): boolean =>
    kind === "others" &&
    some.every((host) => longestRoute(world, host, sample) <= HALF) &&
    !isRoutedThrough(world, sample, some);
  const unrouted = [packets.from ?? [], packets.to]
    .flat()
    .filter((end) => isUnroutedIn(sides.before, end, [packets.exchanges.before.host, ...before.path]));
  const isNewlyFiltered =
    harm.kind === "dropped" &&
    after.walk.isDroppedByRule &&
    unrouted.every((end) => isUnroutedIn(sides.after, end, hosts));
  if (unrouted.length === 0 || isNewlyFiltered) return false;
  if (unrouted.every((end) => isPublicIp(end.sample)) && losesPublicRange(harm, compared)) return false;
  if (unrouted.every((end) => isInternet(end, packets))) return keepsInternet(harm, compared);
  const client = packets.use?.from;
  return client === undefined || (client.kind === "address" && client.among?.mayBeEmpty === true);
}

/** A public subnet of this size or smaller may well be the site's own. */
const OWN_SUBNET = { ipv4: 22, ipv6: 48 };

/** A public range exists, however small it is. Only a host's own new subnet may lie on its wire, or for IPv6 behind it. */
function losesPublicRange({ kind }: Harm, { sides, packets: { from, to }, after }: Compared): boolean {
  if (from !== null || (kind !== "dropped" && kind !== "on-link")) return false;
  const { host } = stateIn(sides.after.world, after.request?.host ?? after.path[0] ?? 0);
  return !host.addresses.some(
    (own) =>
      contains(networkOf(own), to.sample) &&
      (isIPv6(own.ip)
        ? own.length >= OWN_SUBNET.ipv6
        : own.length >= OWN_SUBNET.ipv4 && listExits(host, own.link).length > 0),
  );
}

/** Any host's route through one of these routers shows that the address exists behind it, also for senders without that route. */
function isRoutedThrough(world: World, address: Ip, routers: readonly number[]): boolean {
  const leadsThere = ({ destination, gateway }: Route): boolean =>
    destination.length > HALF &&
    gateway !== null &&
    (world.owners.get(gateway) ?? []).some((owner) => routers.includes(owner));
  return world.hosts.some((_, host) =>
    [...stateIn(world, host).tables.values()].some((table) => table.lookup(address)?.some(leadsThere)),
  );
}

/** Whether one end of some packets stands for the internet. */
export function isInternet({ sample, networks }: AddressClass, { use }: PacketClass): boolean {
  return (
    isPublicIp(sample) && (use !== undefined || networks.some(({ length }) => length <= PART_OF_INTERNET))
  );
}

/**
 * Any default route is taken to lead to the internet, from any source that is still translated if it was. But others may know a public
 * IPv4 address, and a provider carries replies only from its own.
 */
function keepsInternet(harm: Harm, { sides, packets: { to }, before, after }: Compared): boolean {
  const isKnownOutside = (ip: Ip): boolean => isPublicIp(ip) && !isIPv6(ip);
  if ("was" in harm)
    return !isKnownOutside(harm.was) && (harm.was === before.source || harm.is !== after.source);
  const replyLink = after.transfers.find(({ packet }) => packet.source === to.sample)?.link.name;
  const repliesElsewhere =
    to.kind === "host" &&
    isPublicIp(to.sample) &&
    replyLink !== undefined &&
    replyLink !== after.request?.link;
  return (
    harm.kind === "other-router" &&
    !repliesElsewhere &&
    ![after.request, after.reply].some((end) => isDeadEnd(sides, end))
  );
}

/** The public subnet of the old gateway's uplink is on the internet too. */
function isOverInternet({ sides, packets: { from, to, exchanges }, before, after }: Compared): boolean {
  const isInbound = from?.kind === "others" && to.kind === "host";
  const far = isInbound ? from : to;
  const near = isInbound ? after.request?.host : exchanges.before.host;
  if (near === undefined || far.kind !== "others" || !isPublicIp(far.sample)) return false;
  const isByDefault = [sides.before, sides.after].every(
    ({ world }) => longestRoute(world, near, far.sample) === 0,
  );
  const border = isInbound ? before.reply : before.request;
  return (
    isByDefault &&
    border !== null &&
    longestRoute(sides.before.world, border.host, far.sample) > HALF &&
    !isDeadEnd(sides, isInbound ? after.reply : after.request)
  );
}

/** A device whose routes are stated, and lead elsewhere. */
function isDeadEnd({ after, networks }: ComparedSides, end: PacketEnd | null): boolean {
  if (end?.nextHop == null || longestRoute(after.world, end.host, end.packet.destination) >= 0) return false;
  const { id } = stateIn(after.world, end.host).host;
  const routes = networks.after.fleet?.hosts.find((host) => host.id === id)?.device?.routes ?? [];
  return routes.some(({ destination }) => familyOf(destination.address) === after.world.family);
}
