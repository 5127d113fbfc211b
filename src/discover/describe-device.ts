import { formatIPv4 } from "#ip/index.js";
import { DEVICE_LINK } from "./find-segments.js";
import { compact, type TreeMap } from "./fleet-file/described.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice } from "./found.js";
import { shortReason } from "./short-reason.js";

/** The link by which a gateway reaches what is behind it; nothing of it is known. */
const WAY_OUT = "wan";

/**
 * A neighbour that nobody can log in to, as a device of a person. The next hop of others to everywhere forwards, and has a way out of its own.
 * The length of its network is guessed from its neighbours', once: that theirs has changed says nothing of the device.
 */
export function describeDevice(
  { id, mac, addresses, answers, isGateway }: FoundDevice,
  { known, isMember }: { readonly known: KnownFleet; readonly isMember: boolean },
): TreeMap {
  const stated = known.hosts.find(({ name }) => name === id)?.addresses ?? [];
  const own = addresses.map(({ ip, length }) => {
    const text = formatIPv4(ip);
    return stated.find((address) => address.startsWith(`${text}/`)) ?? `${text}/${length}`;
  });
  return compact({
    role: isMember ? "node" : isGateway ? "router" : "other",
    macs: mac === null ? undefined : { [DEVICE_LINK]: mac },
    device: compact({
      links: isGateway ? { [DEVICE_LINK]: own, [WAY_OUT]: [] } : { [DEVICE_LINK]: own },
      routes: isGateway ? { default: WAY_OUT } : undefined,
      forwards: isGateway,
      answers,
    }),
  });
}

/** What a person should know of the entry. */
export function noteOfDevice({ isGateway, why }: FoundDevice): string {
  const guess = isGateway
    ? " Guessed: it forwards, for hosts have it as their gateway; how it reaches the world is not known."
    : "";
  return `No login: ${shortReason(why)}.${guess}`;
}
