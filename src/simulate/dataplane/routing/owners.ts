import { type Address, type Host, LOCAL_TABLE, memoized, type Route, routesSince } from "#model/index.js";
import { familyOf, type Ip, isIPv6, isLinkLocalIp, isLoopbackIp, wideBitsOf } from "#model/ip/index.js";
import type { CompiledHost } from "./compiled-host.js";
import { anycastRoutesOf } from "./ipv6-anycast.js";

/** Maps each address to the indexes of the hosts that own it in any stage, as an address or through a local host route. */
export function indexOwners(hosts: readonly (readonly CompiledHost[])[]): ReadonlyMap<Ip, readonly number[]> {
  return indexBy(hosts, eachLocalAddress);
}

/** The same for the anycast addresses of IPv6 routers. They are kept apart, because all routers of a subnet share one that is rarely used. */
export function findAnycast(hosts: readonly (readonly CompiledHost[])[]): (address: Ip) => readonly number[] {
  let routers: ReadonlyMap<Ip, readonly number[]> | null = null;
  return (address) => {
    // No such subnet is narrower than a /126.
    if (!isIPv6(address) || wideBitsOf(address) % 4n !== 0n) return [];
    routers ??= indexBy(hosts, (stages, visit) => {
      for (const { host } of stages)
        for (const { destination } of anycastRoutesOf(host)) visit(destination.address);
    });
    return routers.get(address) ?? [];
  };
}

/** Whether flows go to an address. Loopback addresses, and IPv6's link-local and temporary ones, name no host to others. */
export function isFlowTarget({ ip, origin }: Pick<Address, "ip" | "origin">): boolean {
  return !isLoopbackIp(ip) && origin !== "temporary" && !(isIPv6(ip) && isLinkLocalIp(ip));
}

function indexBy(
  hosts: readonly (readonly CompiledHost[])[],
  each: typeof eachLocalAddress,
): ReadonlyMap<Ip, readonly number[]> {
  const owners = new Map<Ip, number[]>();
  hosts.forEach((stages, index) => {
    each(stages, (address) => {
      const known = owners.get(address);
      if (known === undefined) owners.set(address, [index]);
      else if (known.at(-1) !== index) known.push(index);
    });
  });
  return owners;
}

/** An address may be visited several times. */
function eachLocalAddress(stages: readonly CompiledHost[], visit: (address: Ip) => void): void {
  let last: Host | null = null;
  for (const { host } of stages) {
    if (host.addresses !== last?.addresses) for (const { ip } of host.addresses) visit(ip);
    if (host.routes !== last?.routes)
      listRouted(host.routes.length > FEW_ROUTES ? routesSince(last, host) : host.routes).forEach(visit);
    last = host;
  }
}

function isOwnAddress({ table, type, destination }: Route): boolean {
  return (
    table === LOCAL_TABLE && type === "local" && destination.length === familyOf(destination.address).bits
  );
}

/** Up to this many, the cached result is quicker than a comparison with the last stage. */
const FEW_ROUTES = 64;

const listRouted = memoized((routes: readonly Route[]): readonly Ip[] =>
  routes.filter(isOwnAddress).map(({ destination }) => destination.address),
);

/** Whether it may answer for addresses that no such index has: as a proxy, or for a local network. */
export function mayAnswerForOthers(compiled: CompiledHost): boolean {
  return compiled.mayAnswerForOthers;
}
