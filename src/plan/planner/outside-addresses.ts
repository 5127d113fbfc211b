import {
  compareRoutes,
  distinctBy,
  type Host,
  holdsIp,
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
  contains,
  familyOf,
  type Ip,
  type Prefix,
  pickInside,
  prefixKey,
  samePrefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { foldOutside, type Inside } from "./fold-outside.js";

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
  const isTunnelled = buildIsTunnelled(staged);
  const found = [...routed.values()].flatMap((network): readonly Inside[] => {
    const address = pickInside(network, owned, table);
    return address === null || isTunnelled(network, address) ? [] : [{ network, address }];
  });
  return (found.length <= FEW ? found : foldOutside(found, staged, [...named, ...pods])).map(
    ({ address }) => address,
  );
}

/**
 * Whether the target routes a network to a host whose tunnel takes the address. No state has the tunnel's routes, so the packets would
 * seem to come back. The comparison of packets follows them into the tunnel.
 */
function buildIsTunnelled(staged: readonly StagedHost[]): (network: Prefix, address: Ip) => boolean {
  const hosts = staged.flatMap(({ stages }) => stages.slice(-1));
  const ends = hosts.filter(({ owners }) => owners?.tunnelNetworks !== undefined);
  return (network, address) =>
    network.length > 0 &&
    ends.some(
      (end) =>
        end.owners?.tunnelNetworks?.some((each) => contains(each, address)) &&
        hosts.some(({ routes }) =>
          routes.some(
            ({ destination, gateway }) =>
              gateway !== null && samePrefix(destination, network) && holdsIp(end, gateway),
          ),
        ),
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
