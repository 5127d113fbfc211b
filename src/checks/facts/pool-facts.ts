import { grouped, type Host, isClusterLink } from "#model/index.js";
import {
  type AddressPool,
  type AddressRange,
  formatRanges,
  namePool,
  rangeOfNetwork,
  subtractRanges,
} from "#model/pools/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";
import { type ClusterView, clustersOf } from "./cluster-view.js";
import { addressesOf } from "./topology.js";

/** Each pool once, even if both the cluster and a manifest have it. The manifest counts, because that is where it is edited. */
export function distinctPools({ balancers }: CheckInput): readonly AddressPool[] {
  return grouped(balancers?.pools ?? [], describePool).map((same) => same.at(-1) ?? same[0]);
}

/** "MetalLB pool `lan` (`10.0.0.240-10.0.0.250`)". */
export function describePool(pool: AddressPool): string {
  return `${namePool(pool)} (\`${formatRanges(pool.ranges)}\`)`;
}

/** The clusters that a pool may belong to: a manifest does not say. */
export function clustersOfPool(
  input: CheckInput,
  { object: { server } }: AddressPool,
): readonly ClusterView[] {
  return clustersOf(input).filter(
    ({ members }) => server === null || members.some(({ host }) => host.id === server),
  );
}

/**
 * The addresses for which no packet would reach these hosts: they are in no subnet on the hosts' segments, and no route leads there.
 * Empty if a lease or an unread file leaves the subnets unknown.
 */
export function findStranded(
  input: CheckInput,
  hosts: readonly Host[],
  ranges: readonly AddressRange[],
): readonly AddressRange[] {
  const links = hosts.flatMap((host) =>
    host.links.flatMap((link) => (isClusterLink(link) ? [] : { host, link })),
  );
  const own = addressesOf(links).map(({ address }) => address);
  const left = subtractRanges(
    ranges,
    own.flatMap(({ ip, length }) => (length < 32 ? rangeOfNetwork(ip, length) : [])),
  );
  if (left.length === 0 || own.length === 0 || hosts.some(hasUnknownAddresses)) return [];
  const topology = topologyOf(input.snapshot);
  const neighbours = new Set(links.flatMap(({ host, link }) => topology.neighboursOf(host, link.name)));
  const nextHops = new Set([
    ...own.map(({ ip }) => ip),
    ...clustersOf(input).flatMap(({ vip }) => vip ?? []),
  ]);
  const ways = [...neighbours].flatMap(({ host, link }) =>
    host.routes.filter(
      ({ type, destination, gateway, link: out }) =>
        type === "unicast" &&
        destination.length > 0 &&
        (gateway === null ? out === link.name : nextHops.has(gateway)),
    ),
  );
  return subtractRanges(
    left,
    ways.map(({ destination }) => rangeOfNetwork(destination.address, destination.length)),
  );
}

function hasUnknownAddresses({ unmodelled }: Host): boolean {
  return unmodelled.some(({ concerns }) => concerns === undefined || concerns === "lease");
}
