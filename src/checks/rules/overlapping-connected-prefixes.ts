import {
  type Address,
  distinctBy,
  familyOfHost,
  type Host,
  type Link,
  networkOf,
  vrfOf,
} from "#model/index.js";
import { compareIps, FAMILIES, formatPrefix, isIPv6, overlaps, samePrefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two interfaces on a host have overlapping subnets, such as `10.0.0.5/24` on `eth0` and `10.0.0.6/24` on
 * `eth1`. The host sends through only one of them to the addresses in the overlap, and the choice can change at boot.
 * The check ignores `noprefixroute`, /32 and cluster interfaces.
 *
 * **Fix:** Use separate subnets, or join the interfaces in a bond or bridge.
 */
export const overlappingConnectedPrefixes = defineRule({
  name: "overlapping-connected-prefixes",
  families: FAMILIES,
  title: "Subnets on two interfaces overlap",
  explanation:
    "The kernel uses the longest prefix, or the route that was added first. Neighbours in the overlap on the other interface are unreachable, and the order can change at each boot.",
  check: (input) => [...input.snapshot.hosts.values()].flatMap(checkHost),
});

function checkHost(host: Host): readonly Found[] {
  const links = new Map(host.links.map((link) => [link.name, link]));
  const connected = host.addresses.filter((address) => {
    const link = links.get(address.link);
    const isLan = link !== undefined && link.type.kind !== "loopback" && !isClusterLink(link);
    const isStated = !isIPv6(address.ip) || (address.scope === "global" && address.origin === undefined);
    return (
      isLan &&
      isStated &&
      address.length < familyOfHost(host).bits &&
      !address.hasNoPrefixRoute &&
      !address.isSecondary
    );
  });
  const vrfAt = ({ link }: Address): Link | null => vrfOf(host, links.get(link) ?? null);
  return overlappingPairs(distinctBy(connected, (own) => `${own.link} ${formatPrefix(networkOf(own))}`))
    .filter(([first, second]) => vrfAt(first) === vrfAt(second))
    .map(([first, second]) => describe(host, first, second));
}

/**
 * Pairs on different links, ordered by the position of the later address, then of the earlier. Two prefixes overlap if one contains the
 * other.
 */
function overlappingPairs(addresses: readonly Address[]): readonly (readonly [Address, Address])[] {
  const placed = addresses.map((address, place) => ({ address, place, network: networkOf(address) }));
  const sorted = placed.toSorted(
    (a, b) => compareIps(a.network.address, b.network.address) || a.network.length - b.network.length,
  );
  const pairs: (readonly [(typeof placed)[number], (typeof placed)[number]])[] = [];
  let around: typeof placed = [];
  for (const one of sorted) {
    around = around.filter(({ network }) => overlaps(network, one.network));
    for (const other of around) {
      if (other.address.link !== one.address.link)
        pairs.push(other.place < one.place ? [other, one] : [one, other]);
    }
    around.push(one);
  }
  return pairs
    .sort((a, b) => a[1].place - b[1].place || a[0].place - b[0].place)
    .map(([first, second]) => [first.address, second.address]);
}

function describe(host: Host, first: Address, second: Address): Found {
  const [a, b] = [networkOf(first), networkOf(second)];
  // The kernel lists IPv6 addresses by interface, so their order says nothing about that of the routes.
  const isLater =
    isIPv6(a.address) &&
    samePrefix(a, b) &&
    host.routes.find(({ destination }) => samePrefix(destination, a))?.link === second.link;
  const winner = b.length > a.length || isLater ? second : first;
  const why = samePrefix(a, b) ? "its route was added first" : "its prefix is longer";
  return {
    severity: "warning",
    message: `\`${host.id}\` has overlapping subnets: \`${formatPrefix(a)}\` on \`${first.link}\` and \`${formatPrefix(b)}\` on \`${second.link}\`.`,
    host: host.id,
    source: second.source,
    evidence: [`traffic to the overlap only uses \`${winner.link}\`, because ${why}`],
    wayOut: "Give each interface its own subnet, or join them in a bridge or bond.",
  };
}
