import {
  isDescribedByFacts,
  type LinkName,
  linkOf,
  memoizedSlot,
  networkOf,
  plugText,
} from "#model/index.js";
import { contains, formatIp } from "#model/ip/index.js";
import { isNic, walkStack } from "#model/stack/index.js";
import { routeTo } from "#plan/planner/index.js";
import type { Domain, PacketEnd, Place } from "#simulate/dataplane/index.js";
import type { BothSides, Harm } from "./packet-class.js";
import { findArrival, longestRoute, stateIn } from "./send.js";
import type { ComparedSides, Side } from "./sides.js";

/** What is wrong with the place where a packet ends after the change; null if it is the same, or known to lead to the same machine. */
export function compareArrivals(sides: ComparedSides, ends: BothSides<PacketEnd>): Harm | null {
  const { before, after } = ends;
  const { host } = stateIn(sides.after.world, after.host);
  if (after.nextHop === null) {
    const wasOutside = before.nextHop !== null && !sides.before.world.owners.has(before.packet.destination);
    const isRedirected =
      before.nextHop === null &&
      before.host !== after.host &&
      before.packet.destination !== after.packet.destination;
    return wasOutside || isRedirected ? { kind: "taken", host: host.id } : null;
  }
  if (isSameBorder(sides, ends) || isKnownBorder(sides, ends)) return null;
  if (!isDirect(after)) return { kind: "other-router", router: formatIp(after.nextHop) };
  if (!isOnLink(sides.after, after)) return { kind: "other-router", router: host.id };
  const { destination } = after.packet;
  if (endedAtHost(sides, ends))
    return {
      kind: "dropped",
      why: () => `\`${host.id}\` will find no host with \`${formatIp(destination)}\``,
    };
  if (!isOnLink(sides.before, before) || before.host !== after.host) {
    const old = routeTo(stateIn(sides.before.world, after.host), destination);
    return { kind: "on-link", host: host.id, gateway: old?.gateway ?? null };
  }
  return { kind: compareWires(sides, ends), host: host.id };
}

/** Whether a host has the destination address now: it takes the packet, or translates it for a published port. */
function endedAtHost(sides: ComparedSides, { before, after }: BothSides<PacketEnd>): boolean {
  const { destination } = after.packet;
  return (
    before.nextHop === null ||
    (before.packet.destination !== destination && sides.before.world.owners.has(destination))
  );
}

/** Whether a packet leaves the fleet towards the same gateway, or on the same wire. */
export function isSameBorder(sides: BothSides<Side>, { before, after }: BothSides<PacketEnd>): boolean {
  if (before.nextHop === null || after.nextHop === null) return false;
  if (isDirect(before) && isDirect(after)) return isSameWire(sides, { before, after });
  // If the gateway's whole subnet moves to another wire, that subnet is named, and not all that lies behind it.
  const isInSubnet = stateIn(sides.after.world, after.host)
    .linkByName.get(after.link)
    ?.addresses.some(
      (own) => own.scope === "global" && after.nextHop !== null && contains(networkOf(own), after.nextHop),
    );
  return before.nextHop === after.nextHop && (isInSubnet === true || isSameWire(sides, { before, after }));
}

/** Whether the machines that one link reaches at layer 2 now can be reached from the other afterwards. */
export function isSameWire(sides: BothSides<Side>, { before, after }: BothSides<Place>): boolean {
  const later = new Set(listWires(sides.after, after).map(({ name }) => name));
  if (listWires(sides.before, before).some(({ name }) => later.has(name))) return true;
  // A bridge that gets its first NIC keeps its guests.
  const isSameLink = before.host === after.host && before.link === after.link;
  return isSameLink && listOwnWires(sides.before, before).every(({ kind }) => kind === "inner");
}

/** Whether a machine that is asked for directly may be on a wire that the link no longer reaches. */
export function losesWire(sides: BothSides<Side>, { before, after }: BothSides<PacketEnd>): boolean {
  if (!isDirect(before) || !isDirect(after)) return false;
  const later = new Set(listWires(sides.after, after).map(({ name }) => name));
  return listWires(sides.before, before).some(({ kind, name }) => kind !== "inner" && !later.has(name));
}

function isDirect({ nextHop, packet }: PacketEnd): boolean {
  return nextHop === packet.destination;
}

/** An uplink, a tunnel and a device's stated route have no gateway either, but lead to more than their own wire. */
function isOnLink({ world }: Side, arrival: PacketEnd): boolean {
  const { host, linkByName, leases } = stateIn(world, arrival.host);
  const out = linkByName.get(arrival.link);
  if (!isDirect(arrival) || out === undefined) return false;
  if (out.addresses.some((own) => contains(networkOf(own), arrival.packet.destination))) return true;
  return (
    !isDescribedByFacts(host) &&
    out.link.type.kind !== "other" &&
    !leases.some(({ link }) => link === out.name)
  );
}

/** The fleet file states the route, or a host on that wire uses it already, and it is as specific as the old one. */
function isKnownBorder(sides: ComparedSides, { before, after }: BothSides<PacketEnd>): boolean {
  const { routing } = sides.before;
  const to = after.packet.destination;
  if (before.nextHop === null || sides.after.world.owners.has(to)) return false;
  const isStated = isDescribedByFacts(stateIn(routing, after.host).host) && !isOnLink(sides.after, after);
  if (isStated) return longestRoute(sides.after.world, after.host, to) > 0;
  const least = Math.max(1, longestRoute(routing, before.host, to));
  const near = new Set([
    after.host,
    ...(domainAt(sides.after, after)?.legs ?? []).slice(0, MAX_ASKED).map(({ host }) => host),
  ]);
  return [...near].some((host) => {
    const used = longestRoute(routing, host, to) < least ? null : findArrival(routing, { host, to });
    return used !== null && isSameBorder(sides, { before: used, after });
  });
}

/** Asking fewer neighbours can only name a loss too many. */
const MAX_ASKED = 32;

function compareWires(
  sides: ComparedSides,
  { before, after }: BothSides<PacketEnd>,
): "no-nic" | "other-segment" | "other-nic" {
  const was = listOwnWires(sides.before, before);
  const is = listOwnWires(sides.after, after);
  if (is.every(({ kind }) => kind === "inner") && was.some(({ kind }) => kind !== "inner")) return "no-nic";
  return [...was, ...is].every(({ kind }) => kind === "segment") ? "other-segment" : "other-nic";
}

/** `unlisted`: a NIC or tunnel that the fleet file has on no segment. `inner`: the frames do not leave the host. */
interface Wire {
  readonly kind: "segment" | "unlisted" | "inner";
  readonly name: string;
}

const wiresOfDomain = memoizedSlot<Domain, readonly Wire[]>();

/** Bridges may join several segments. */
function listWires(side: Side, place: Place): readonly Wire[] {
  const domain = domainAt(side, place);
  if (domain === null) return listOwnWires(side, place);
  const joined = wiresOfDomain(domain);
  joined.value ??= [
    ...new Map(
      domain.legs.flatMap((leg) => listOwnWires(side, leg)).map((wire) => [wire.name, wire]),
    ).values(),
  ];
  return [...listOwnWires(side, place), ...joined.value];
}

function domainAt({ routing }: Side, { host, link }: Place): Domain | null {
  return routing.layer2(() => 0).domainOf(host, link);
}

function listOwnWires({ world, sockets }: Side, place: Place): readonly Wire[] {
  const { host } = stateIn(world, place.host);
  const wireOf = (link: LinkName, tag: number | null): Wire => {
    const plug = sockets.get(`${host.id} ${link}`);
    if (plug === undefined) return { kind: "unlisted", name: `${host.id} ${link} ${tag}` };
    return { kind: "segment", name: plugText({ ...plug, vlan: tag || plug.vlan }) };
  };
  const hops = walkStack(host, linkOf(host, place.link), ({ tag }) => tag !== null);
  const exits = hops.filter(
    ({ link }) => isNic(link) || link.type.kind === "other" || link.type.kind === "vxlan",
  );
  const listed = hops.filter(({ link }) => sockets.has(`${host.id} ${link.name}`));
  const ends = exits.some((hop) => listed.includes(hop)) ? exits : [...exits, ...listed];
  if (ends.length === 0) return [{ kind: "inner", name: `${host.id} ${place.link}` }];
  return ends.map(({ link, tag }) => wireOf(link.name, tag));
}
