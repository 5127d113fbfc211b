import { grouped, memoized, networkOf, type Snapshot } from "#model/index.js";
import { contains, type Ip, isOnEveryLink, prefixKey } from "#model/ip/index.js";

/**
 * The addresses in networks that several hosts share beside their main one, as for storage. Their default routes lead elsewhere,
 * and no member is a default gateway, so no outsider is meant to reach them.
 */
export const unroutedAddresses = memoized(findUnrouted);

function findUnrouted(snapshot: Snapshot): ReadonlySet<Ip> {
  const hosts = [...snapshot.hosts.values()].map(({ id, addresses, routes }) => ({
    id,
    addresses: addresses.filter(({ ip }) => !isOnEveryLink(ip)),
    own: addresses,
    uplinks: routes.flatMap(({ destination, gateway, link }) =>
      destination.length === 0 && isOnEveryLink(gateway) ? link : [],
    ),
    gateways: routes.flatMap(({ destination, gateway }) => (destination.length === 0 ? (gateway ?? []) : [])),
  }));
  const routers = new Set(hosts.flatMap(({ gateways }) => gateways));
  const members = hosts.flatMap(({ id, addresses, own, uplinks, gateways }) => {
    const isClient = !own.some(({ ip }) => routers.has(ip));
    return addresses.map((address) => {
      const network = networkOf(address);
      return {
        id,
        ip: address.ip,
        network,
        isAside: isClient && !uplinks.includes(address.link) && !gateways.some((ip) => contains(network, ip)),
        hasGateway: gateways.length > 0,
      };
    });
  });
  return new Set(
    grouped(members, ({ network }) => prefixKey(network))
      .filter((same) => same.some(({ id }) => id !== same[0].id) && same.every(({ isAside }) => isAside))
      .filter((same) => same.some(({ hasGateway }) => hasGateway))
      .flatMap((same) => same.map(({ ip }) => ip)),
  );
}
