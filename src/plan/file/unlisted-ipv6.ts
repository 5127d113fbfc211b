import { findDisturbedLinks } from "#model/difference/index.js";
import { type Host, type Ipv6Setting, staticIpv6 } from "#model/index.js";

/**
 * Describes each static IPv6 address of a live host that these stages remove and no command restores, because the host's files do not
 * set it.
 */
export function findUnlistedIpv6(
  live: Host | undefined,
  stages: readonly Host[],
  listed: readonly Ipv6Setting[],
): readonly string[] {
  const disturbed = findDisturbedLinks(stages);
  const known = new Set(
    listed.flatMap((each) => (each.kind === "address" ? `${each.address}/${each.length}` : [])),
  );
  return staticIpv6(live?.measuredIpv6?.addresses).flatMap(({ ip, length, link }) =>
    disturbed.has(link) && !known.has(`${ip}/${length}`)
      ? `the change would remove \`${ip}/${length}\` from \`${link}\`, and no command restores it`
      : [],
  );
}
