import type { Route } from "./host.js";
import { formatIp } from "./ip/index.js";

/**
 * The gateways of those `added` routes that replace one of a host's `routes`, if the host does not use them yet. A DHCP lease does not
 * count, because its gateway may be a placeholder.
 */
export function findNewNextHops(
  routes: readonly Route[],
  added: readonly Route[],
): readonly { readonly old: string; readonly next: string }[] {
  const keyOf = ({ table, destination }: Route): string =>
    `${table} ${destination.address}/${destination.length}`;
  const isStated = ({ protocol }: Route): boolean => protocol !== "dhcp";
  const stated = routes.filter(isStated);
  const gateways = new Map(stated.toReversed().map((route) => [keyOf(route), route.gateway]));
  const used = new Set(routes.map(({ gateway }) => gateway));
  return added.filter(isStated).flatMap((route) => {
    const [old = null, next] = [gateways.get(keyOf(route)), route.gateway];
    return old === null || next === null || used.has(next)
      ? []
      : { old: formatIp(old), next: formatIp(next) };
  });
}
