import type { Host } from "#model/index.js";
import { contains, type Ip, ipv4, offsetIp, type Prefix } from "#model/ip/index.js";
import { withEntries } from "../builders/flannel-entries.js";

/**
 * For each network that one of these host states routes via a gateway: an unowned address in it that no more specific route covers, if
 * any. Computed independently, so that brute force does not reuse the planner's choice.
 */
export function outsideOf(hosts: readonly Host[]): readonly Ip[] {
  const routes = hosts.flatMap((host) => withEntries([host])[0]?.routes ?? []);
  const owned = new Set(hosts.flatMap((host) => host.addresses.map(({ ip }) => ip)));
  const routed = new Map(
    routes
      .filter(({ gateway, type }) => gateway !== null && type === "unicast")
      .map(({ destination }) => [`${destination.address}/${destination.length}`, destination]),
  );
  return [...routed.values()].flatMap((network) => {
    const longer = routes
      .map((route) => route.destination)
      .filter((other) => other.length > network.length && contains(network, other.address));
    return placesIn(network)
      .filter((address) => !owned.has(address) && !longer.some((other) => contains(other, address)))
      .slice(0, 1);
  });
}

/** Some addresses of a network, excluding multicast and 127.0.0.0/8. */
function placesIn({ address, length }: Prefix): readonly Ip[] {
  if (length === 0) return [ipv4(0xcb007107), ipv4(0xc6336407)];
  const size = 2 ** (32 - length);
  return [0.9, 0.7, 0.55, 0.4, 0.3, 0.15, 0].map((part) =>
    offsetIp(address, Math.min(size - 1, Math.floor(size * part) + 3)),
  );
}
