import { type Address, isDefaultRoute, networkOf } from "#model/index.js";
import { contains, formatIp, isIPv6 } from "#model/ip/index.js";
import type { PacketEnd } from "#simulate/dataplane/index.js";
import type { Compared } from "./negligible.js";
import type { Harm } from "./packet-class.js";
import { stateIn } from "./send.js";
import type { ComparedSides, Side } from "./sides.js";

/** Machines outside the fleet do not follow their router to another address, and may use any that it has in their subnet. */
export function findLostGateway({ sides, packets: { exchanges }, before }: Compared): Harm | null {
  const { host, incoming, source } = exchanges.before;
  if (incoming === undefined || source === undefined || before.request?.nextHop == null) return null;
  const state = stateIn(sides.before.world, host);
  const gateway = state.linkByName
    .get(incoming)
    ?.addresses.find((own) => contains(networkOf(own), source) && !sides.after.world.owners.has(own.ip));
  const isUplink = state.host.routes.some((route) => isDefaultRoute(route) && route.link === incoming);
  if (gateway === undefined || isUplink) return null;
  return judgeRemoval(sides, host, gateway);
}

/** A router outside the fleet has a route to sources beyond its own wire, and that names the address of the host through which they leave. */
export function findLostWayBack({ sides, before, after }: Compared): Harm | null {
  const addressesAt = ({ world }: Side, { host, link }: PacketEnd): readonly Address[] =>
    stateIn(world, host).linkByName.get(link)?.addresses ?? [];
  const findGone = (was: PacketEnd | null, is: PacketEnd | null): Harm | null => {
    const router = was?.nextHop;
    if (!was || !is || !router || router !== is.nextHop || router === was.packet.destination) return null;
    if (addressesAt(sides.after, is).some((own) => contains(networkOf(own), is.packet.source))) return null;
    const known = addressesAt(sides.before, was).filter((own) => contains(networkOf(own), router));
    const [gateway] = known;
    if (gateway === undefined || known.some(({ ip }) => sides.after.world.owners.has(ip))) return null;
    return judgeRemoval(sides, was.host, gateway);
  };
  return findGone(before.request, after.request) ?? findGone(before.reply, after.reply);
}

/**
 * Those who use a gateway may be given another address of its host, or a new one in its subnet. If there is none, the loss is certain.
 * In IPv6, they may use a link-local address anyway.
 */
function judgeRemoval({ before, after }: ComparedSides, host: number, gateway: Address): Harm {
  const isInSubnet = (ip: Address["ip"]): boolean => contains(networkOf(gateway), ip);
  const isNew = (ip: Address["ip"]): boolean => !before.world.owners.has(ip);
  const { id, addresses } = stateIn(after.world, host).host;
  const hasSuccessor =
    addresses.some(({ ip }) => isNew(ip) || isInSubnet(ip)) ||
    [...after.world.owners.keys()].some((ip) => isInSubnet(ip) && isNew(ip));
  if (hasSuccessor || isIPv6(gateway.ip)) return { kind: "no-gateway", gateway: gateway.ip };
  return {
    kind: "dropped",
    why: () =>
      `other machines send it to \`${formatIp(gateway.ip)}\`, which \`${id}\` gives up without a replacement`,
  };
}
