import { groupBy } from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, prefix } from "#model/ip/index.js";
import { compact, type TreeMap } from "./fleet-file/described.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice } from "./found.js";
import { deviceLinkOf, type GuestTags } from "./guest-tags.js";

/** The link from a gateway to the networks beyond it. Nothing is known about it. */
const FIX = "wan";

/**
 * Describes a neighbour without a login as a user's device. A default gateway of other hosts forwards and has its own uplink. Its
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
  const { id, mac, addresses, answers, isGateway } = device;
  const stated = known.hosts.find(({ name }) => name === id)?.addresses ?? [];
  const textOf = ({ ip, length }: FoundDevice["addresses"][number]): string => {
    const text = formatIp(ip);
    return stated.find((address) => address.startsWith(`${text}/`)) ?? `${text}/${length}`;
  };
  const links = [...groupBy(addresses, ({ ip }) => deviceLinkOf(device, ip, guests))];
  const own = Object.fromEntries(links.map(([link, held]) => [link, held.map(textOf)]));
  const ownRoutes = device.gateway === undefined ? undefined : { default: formatIp(device.gateway) };
  return compact({
    role: isMember ? "node" : isGateway ? "router" : "other",
    macs: mac === null ? undefined : Object.fromEntries(links.map(([link]) => [link, mac])),
    device: compact({
      links: isGateway ? { ...own, [FIX]: [] } : own,
      routes: isGateway ? describeRoutes(device, guests) : ownRoutes,
      forwards: isGateway,
      answers,
    }),
  });
}

function describeRoutes(device: FoundDevice, guests: GuestTags): TreeMap {
  const { addresses, subnets = [] } = device;
  const connected = new Set(addresses.map(({ ip, length }) => formatPrefix(prefix(ip, length))));
  const direct = subnets.filter(({ subnet }) => !connected.has(subnet));
  return {
    ...(!addresses.every(({ ip }) => isIPv6(ip)) && { default: FIX }),
    ...(subnets.length > 0 && { "::/0": FIX }),
    ...Object.fromEntries(direct.map(({ subnet, at }) => [subnet, deviceLinkOf(device, at, guests)])),
  };
}

/** A note for the operator about the entry. */
export function noteOfDevice(device: FoundDevice): string {
  const guess = device.isGateway
    ? " Guessed: it forwards, because hosts use it as their gateway. Its uplink is unknown."
    : "";
  const route = device.gateway === undefined ? "" : " Guessed: its default route.";
  return `No login: ${shortReason(device)}.${guess}${route}`;
}

/** A short reason why logging in to a neighbour failed. */
export function shortReason(device: FoundDevice): string {
  return hasUnknownKey(device) ? "unknown host key" : (device.brief ?? device.why).replace(/\.$/, "");
}

/** Whether the login failed because of the host key. */
export function hasUnknownKey({ login }: FoundDevice): boolean {
  return login === "unknown-key" || login === "changed-key";
}
