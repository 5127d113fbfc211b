import { groupBy } from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, prefix } from "#model/ip/index.js";
import { compact, type TreeMap, unlessEmpty } from "./fleet-file/described.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice } from "./found.js";
import { deviceLinkOf, type GuestTags } from "./guest-tags.js";

/** The link from a gateway to the networks beyond it. Nothing is known about it. */
const FIX = "wan";

/**
 * Describes a neighbour without a login as a user's device. A next hop of other hosts forwards and has its own uplink. Its
 * prefix length is guessed from its neighbours only once, because a change to theirs implies nothing about the device.
 */
export function describeDevice(
  device: FoundDevice,
  {
    known,
    isMember,
    guests,
  }: { readonly known: KnownFleet; readonly isMember: boolean; readonly guests: GuestTags },
): TreeMap {
  const { id, mac, addresses, answers } = device;
  // Other nodes route a node's pods through it.
  const isRouter = device.isGateway || (device.isNextHop === true && !isMember);
  const stated = known.hosts.find(({ name }) => name === id)?.addresses ?? [];
  const textOf = ({ ip, length }: FoundDevice["addresses"][number]): string => {
    const text = formatIp(ip);
    return stated.find((address) => address.startsWith(`${text}/`)) ?? `${text}/${length}`;
  };
  const links = [...groupBy(addresses, ({ ip }) => deviceLinkOf(device, ip, guests))];
  const own = Object.fromEntries(links.map(([link, held]) => [link, held.map(textOf)]));
  const routes = describeRoutes(device, guests, isRouter);
  return compact({
    role: isMember ? "node" : isRouter ? "router" : "other",
    macs:
      mac === null ? undefined : Object.fromEntries(links.map(([link, [first]]) => [link, first.mac ?? mac])),
    device: compact({
      links: isRouter ? { ...own, [FIX]: [] } : own,
      routes: unlessEmpty(routes),
      forwards: isRouter,
      answers,
    }),
  });
}

function describeRoutes(device: FoundDevice, guests: GuestTags, isRouter: boolean): TreeMap {
  const { addresses, isGateway, subnets = [], routes = [] } = device;
  const connected = new Set(addresses.map(({ ip, length }) => formatPrefix(prefix(ip, length))));
  const direct = subnets.filter(({ subnet }) => !connected.has(subnet));
  const seen = routes.flatMap(({ to, way }) => {
    const key = to.length === 0 && !isIPv6(to.address) ? "default" : formatPrefix(to);
    if (way.kind === "out") return isRouter && !(isGateway && to.length > 0) ? [[key, FIX]] : [];
    return [[key, way.kind === "via" ? formatIp(way.ip) : deviceLinkOf(device, way.at, guests)]];
  });
  return {
    ...(isGateway && !addresses.every(({ ip }) => isIPv6(ip)) && { default: FIX }),
    ...(subnets.length > 0 && { "::/0": FIX }),
    ...Object.fromEntries(direct.map(({ subnet, at }) => [subnet, deviceLinkOf(device, at, guests)])),
    ...Object.fromEntries(seen),
  };
}

/** A note for the operator about the entry. */
export function noteOfDevice(device: FoundDevice): string {
  const guess =
    device.isGateway || device.isNextHop
      ? " Guessed: it forwards, because hosts use it as their gateway. Its uplink is unknown."
      : "";
  const route = device.routes?.some(({ way }) => way.kind === "via")
    ? " Guessed: its next hops, from the hosts that it reaches."
    : "";
  const joined = device.addresses.some(({ mac }) => mac !== undefined)
    ? " Guessed: these gateways are one router, because traffic passes between them."
    : "";
  return `No login: ${shortReason(device)}.${guess}${route}${joined}`;
}

/** A short reason why logging in to a neighbour failed. */
export function shortReason(device: FoundDevice): string {
  return hasUnknownKey(device) ? "unknown host key" : (device.brief ?? device.why).replace(/\.$/, "");
}

/** Whether the login failed because of the host key. */
export function hasUnknownKey({ login }: FoundDevice): boolean {
  return login === "unknown-key" || login === "changed-key";
}
