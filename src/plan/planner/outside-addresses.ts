import {
  compareRoutes,
  type Host,
  isMereDoubt,
  leasesOf,
  type OverlayTable,
  type Route,
  routeToPeer,
  type StagedHost,
} from "#model/index.js";
import {
  addressCount,
  buildLongestPrefixMatch,
  type IPv4,
  ipv4,
  isUnicastIPv4,
  type LongestPrefixMatch,
  offsetIp,
  type Prefix,
  prefixKey,
  spanOf,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { foldOutside, type Inside } from "./fold-outside.js";

/** Fewer than these are followed one by one: to find out which of them are alike would cost more. */
const FEW = 64;

/**
 * One address for each network that some route by a gateway leads to and that holds addresses of no host: the world
 * outside the fleet. Nobody answers there, but where such a packet leaves the fleet must not change by accident:
 * a default route that is missing for a moment shows nowhere else. Where there are many networks, those that the same
 * routes of the same hosts lead to are one. None is left out; `named` are networks that something else than a route
 * tells apart (an invariant of the fleet).
 */
export function findOutsideAddresses(
  staged: readonly StagedHost[],
  named: readonly Prefix[] = [],
): readonly IPv4[] {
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
  /** Of all unicast routes to more than one address. */
  readonly networks: ReadonlyMap<number, Prefix>;
  /** Those of them that some route by a gateway leads to. */
  readonly routed: ReadonlyMap<number, Prefix>;
  /** Addresses that something says more about than their network does. */
  readonly owned: ReadonlySet<IPv4>;
  /** Those of the nodes of overlays: each leads to another host. */
  readonly pods: readonly Prefix[];
}

function collectNetworks(staged: readonly StagedHost[]): Networks {
  const networks = new Map<number, Prefix>();
  const withGateway = new Set<number>();
  const owned = new Set<IPv4>();
  const tables = new Set<OverlayTable>();
  for (const stage of staged.flatMap(({ stages }) => stages)) {
    for (const { ip } of stage.addresses) owned.add(ip);
    for (const { type, destination, gateway } of [...routesOf(stage, tables), ...waysOut(stage)]) {
      const key = prefixKey(destination);
      // A route to one address says nothing of its neighbours: it must not be the one that stands for them.
      if (destination.length === 32) owned.add(destination.address);
      else if (type === "unicast") networks.set(key, networks.get(key) ?? destination);
      if (gateway !== null) withGateway.add(key);
    }
  }
  const pods = [...tables].flatMap(({ nodes }) => nodes.map(({ subnet }) => subnet));
  return { networks, routed: new Map([...networks].filter(([key]) => withGateway.has(key))), owned, pods };
}

/** The routes of an uplink have a gateway too, though nobody knows which. */
function waysOut(host: Host): readonly Pick<Route, "type" | "destination" | "gateway">[] {
  return leasesOf(host)
    .flatMap(({ kind, routes }) => (kind === "way-out" ? routes : []))
    .filter((route) => !isMereDoubt(route))
    .map(({ destination }) => ({ type: "unicast", destination, gateway: UNSPECIFIED }));
}

/** The routes to all nodes of a table come with the first host that holds it; `met` takes the table. */
function routesOf({ routes, overlay }: Host, met: Set<OverlayTable>): readonly Route[] {
  if (overlay === undefined || met.has(overlay.table)) return routes;
  met.add(overlay.table);
  return [...routes, ...overlay.table.nodes.map((node) => routeToPeer(overlay, node))].sort(compareRoutes);
}

/** An address that this network is the longest for; first the middle and the ends are looked at, where most networks have room. */
function pickInside(
  prefix: Prefix,
  owned: ReadonlySet<IPv4>,
  table: LongestPrefixMatch<Prefix>,
): IPv4 | null {
  const size = addressCount(prefix.length);
  const offsets = [0.93, 0.77, 0.61, 0.5, 0.37, 0.21, 0.09].map((part) => Math.floor(size * part) | 1);
  const candidates = offsets.map((offset) => offsetIp(prefix.address, offset));
  const isOwn = (address: IPv4): boolean => table.lookup(address)?.[0] === prefix;
  const found = candidates.find((address) => isUnicastIPv4(address) && !owned.has(address) && isOwn(address));
  return found ?? findRoom(prefix, owned, table);
}

/** The first address of the network that no longer one holds and nobody has; null where there is none. */
function findRoom(prefix: Prefix, owned: ReadonlySet<IPv4>, table: LongestPrefixMatch<Prefix>): IPv4 | null {
  const { from, to } = spanOf(prefix);
  for (let at = from; at <= to; ) {
    const address = ipv4(at);
    const longest = table.lookup(address)?.[0] ?? prefix;
    if (longest !== prefix) at = spanOf(longest).to + 1;
    else if (!isUnicastIPv4(address)) at = (Math.floor(at / 2 ** 24) + 1) * 2 ** 24;
    else if (owned.has(address)) at += 1;
    else return address;
  }
  return null;
}
