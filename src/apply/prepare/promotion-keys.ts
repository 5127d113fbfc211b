import { type Host, type LinkName, linkSysctl, networkOf } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";

const NAME = "promote_secondaries";

/**
 * The sysctls that decide whether an address of a link outlives its primary one, where a plan may depend on that. It does where the link
 * has two addresses of one network, even in different states: a step may add one and delete the other. The plan then counts on the value, or
 * sets it and ends with the one that it took for the host's own.
 */
export function findPromotionKeys(
  link: LinkName,
  start: Host,
  later: readonly Host[],
  moving: ReadonlySet<IPv4>,
): readonly string[] {
  const own = `conf.${link.replaceAll(".", "/")}.${NAME}`;
  const held = [...new Set([start, ...later].map(({ addresses }) => addresses))]
    .flat()
    .filter((address) => address.link === link && !moving.has(address.ip));
  const networks = new Set(held.map((address) => `${networkOf(address).address}/${address.length}`));
  const addresses = new Set(held.map(({ ip, length }) => `${ip}/${length}`));
  if (addresses.size <= networks.size)
    return start.addresses.filter((address) => address.link === link).length > 1 ? [own] : [];
  // One of the two is enough (include/linux/inetdevice.h, IN_DEV_ORCONF).
  return linkSysctl(start.sysctls, link, NAME) === 0 ? [own, `conf.all.${NAME}`] : [own];
}
