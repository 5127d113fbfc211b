import { addTo, type Host, type HostId, isSameDestination, type Route } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** Hosts that send outbound traffic via a new next hop, whose onward routes only the operator knows. */
export function findOutsideCaveats(before: Network, after: Network): readonly Caveat[] {
  const users = new Map<Ip, HostId[]>();
  for (const host of after.snapshot.hosts.values()) {
    const old = before.snapshot.hosts.get(host.id);
    const known = new Set(old === undefined ? [] : defaultGateways(old));
    for (const gateway of defaultGateways(host)) if (!known.has(gateway)) addTo(users, gateway, host.id);
  }
  return [...users].flatMap(([gateway, hosts]) =>
    isKnown(after, gateway) ? [] : [caveat.outside(hosts, formatIp(gateway))],
  );
}

/** In any table, and including the two halves by which VPNs replace a default route. A fallback with a higher metric carries nothing. */
function defaultGateways({ routes }: Host): readonly Ip[] {
  const defaults = routes.filter(({ destination }) => destination.length <= 1);
  const isFallback = (route: Route): boolean =>
    defaults.some((other) => isSameDestination(other, route) && other.metric < route.metric && !other.isDead);
  return [...new Set(defaults.flatMap((route) => (isFallback(route) ? [] : (route.gateway ?? []))))];
}

/** Whether the address belongs to a host whose routes were read or are declared. */
function isKnown({ snapshot, fleet }: Network, address: Ip): boolean {
  const described = new Set(
    fleet?.hosts.flatMap(({ id, device }) => (device?.routes.length === 0 ? [id] : [])),
  );
  return [...snapshot.hosts.values()].some(
    ({ id, addresses }) => !described.has(id) && addresses.some(({ ip }) => ip === address),
  );
}
