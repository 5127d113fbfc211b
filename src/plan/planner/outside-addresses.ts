import {
  compareRoutes,
  distinctBy,
  type Host,
  isMereDoubt,
  leasesOf,
  type OverlayTable,
  type Route,
  routesSince,
  routeToPeer,
  type StagedHost,
} from "#model/index.js";
import {
  buildLongestPrefixMatch,
  familyOf,
  type Ip,
  ipv6,
  isIPv6,
  isUnicastIp,
  type LongestPrefixMatch,
  offsetIp,
  type Prefix,
  prefixKey,
  UNSPECIFIED,
  wideSpanOf,
} from "#model/ip/index.js";
import { foldOutside, type Inside } from "./fold-outside.js";

/** 2000::/3; RFC 4291, 2.4. Other addresses would get another source, or be refused. */
const GLOBAL_UNICAST: Prefix = { address: ipv6(1n << 125n), length: 3 };

/** Below this count, networks are followed individually, because grouping them would cost more. */
const FEW = 64;

/**
 * Represents the world outside the fleet: one address for each network that is routed via a gateway and contains addresses that no host
 * owns. Nothing replies from there, but the point where such a packet leaves the fleet must not change by accident: a briefly missing
 * default route shows up nowhere else. If there are many networks, those reached by the same routes on the same hosts are merged. None
 * is omitted. `named` lists networks distinguished by something other than a route (a fleet invariant).
 */
export function findOutsideAddresses(
  staged: readonly StagedHost[],
  named: readonly Prefix[] = [],
): readonly Ip[] {
  const { networks, routed, owned, pods } = collectNetworks(staged);
  const table = buildLongestPrefixMatch([...networks.values()].map((prefix) => ({ prefix, value: prefix })));
  const found = [...routed.values()].flatMap((network): readonly Inside[] => {
    const address = pickInside(network, owned, table);
    return address === null ? [] : [{ network, address }];
  });
  return (found.length <= FEW ? found : foldOutside(found, staged, [...named, ...pods])).map(
    ({ address }) => address,
  );
}

interface Networks {
  /** The destinations of all unicast routes to more than one address. */
  readonly networks: ReadonlyMap<number | string, Prefix>;
  /** The subset that is routed via a gateway. */
  readonly routed: ReadonlyMap<number | string, Prefix>;
  /** Addresses that are treated differently from the rest of their network. */
  readonly owned: ReadonlySet<Ip>;
  /** The subnets of overlay nodes; each leads to a different host. */
  readonly pods: readonly Prefix[];
}

function collectNetworks(staged: readonly StagedHost[]): Networks {
  const networks = new Map<number | string, Prefix>();
  const withGateway = new Set<number | string>();
  const owned = new Set<Ip>();
  const tables = new Set<OverlayTable>();
  for (const { stages } of staged) {
    for (const { ip } of distinctBy(stages, ({ addresses }) => addresses).flatMap(
      ({ addresses }) => addresses,
    ))
      owned.add(ip);
    for (const { type, destination, gateway } of routesOfStages(stages, tables)) {
      const key = prefixKey(destination);
      // A host route says nothing about neighbouring addresses, so its address must not represent them.
      if (destination.length === familyOf(destination.address).bits) owned.add(destination.address);
      else if (type === "unicast") networks.set(key, networks.get(key) ?? destination);
      if (gateway !== null) withGateway.add(key);
    }
  }
  const pods = [...tables].flatMap(({ nodes }) => nodes.map(({ subnet }) => subnet));
  return { networks, routed: new Map([...networks].filter(([key]) => withGateway.has(key))), owned, pods };
}

type RouteEnds = Pick<Route, "type" | "destination" | "gateway">;

/** Stages share most of their routes. */
function routesOfStages(stages: readonly Host[], met: Set<OverlayTable>): ReadonlySet<RouteEnds> {
  const routes = new Set<RouteEnds>();
  for (const [at, stage] of stages.entries()) {
    for (const route of routesOf(stage, stages[at - 1], met)) routes.add(route);
    for (const route of fixes(stage)) routes.add(route);
  }
  return routes;
}

/** An uplink's routes also have a gateway, although it is unknown. */
function fixes(host: Host): readonly RouteEnds[] {
  return leasesOf(host)
    .flatMap(({ kind, routes }) => (kind === "way-out" ? routes : []))
    .filter((route) => !isMereDoubt(route))
    .map(({ destination }) => ({ type: "unicast", destination, gateway: UNSPECIFIED }));
}

/** The routes to all nodes of a table are returned for the first host that has it; the table is added to `met`. */
function routesOf(
  { routes, overlay }: Host,
  last: Host | undefined,
  met: Set<OverlayTable>,
): readonly Route[] {
  if (overlay === undefined || met.has(overlay.table)) return routesSince(last, { routes });
  met.add(overlay.table);
  return [...routes, ...overlay.table.nodes.map((node) => routeToPeer(overlay, node))].sort(compareRoutes);
}

/** An address for which this network is the longest match. Tries the middle and the ends first, where most networks have room. */
export function pickInside(
  prefix: Prefix,
  owned: ReadonlySet<Ip>,
  table: LongestPrefixMatch<Prefix>,
): Ip | null {
  const isAll = isIPv6(prefix.address) && prefix.length === 0;
  const { address: first, length } = isAll ? GLOBAL_UNICAST : prefix;
  const size = 2 ** (familyOf(first).bits - length);
  const offsets = [0.93, 0.77, 0.61, 0.5, 0.37, 0.21, 0.09].map(
    (part) => BigInt(Math.floor(size * part)) | 1n,
  );
  const candidates = offsets.map((offset) => offsetIp(first, offset));
  const isOwn = (address: Ip): boolean => table.lookup(address)?.[0] === prefix;
  const found = candidates.find((address) => isUnicastIp(address) && !owned.has(address) && isOwn(address));
  return found ?? findRoom(prefix, owned, table);
}

/** The network's first address that is unowned and in no longer prefix; null if there is none. */
function findRoom(prefix: Prefix, owned: ReadonlySet<Ip>, table: LongestPrefixMatch<Prefix>): Ip | null {
  const { from, to } = wideSpanOf(prefix);
  const { bits, fromBits } = familyOf(prefix.address);
  for (let at = from; at <= to; ) {
    const address = fromBits(at);
    const longest = table.lookup(address)?.[0] ?? prefix;
    if (longest !== prefix) at = wideSpanOf(longest).to + 1n;
    else if (!isUnicastIp(address)) at = (at | ((1n << BigInt(bits - 8)) - 1n)) + 1n;
    else if (owned.has(address)) at += 1n;
    else return address;
  }
  return null;
}
