import type { Host, HostId, Route, Snapshot } from "#model/index.js";
import { familyOf, type Ip, type Prefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type CompiledHost, compileHost, lookupRoute } from "#simulate/dataplane/index.js";

/** Traffic that a change moves from another next hop to a router whose forwarded networks are declared. */
export interface MovedWay {
  readonly from: HostId;
  readonly to: Ip;
  readonly router: Ip;
  /** The networks that the router is declared to forward, including its own. */
  readonly stated: readonly Prefix[];
  /** The sender's current route. */
  readonly was: Route & { readonly gateway: Ip };
  /** The destination of its desired route. */
  readonly wanted: Prefix;
}

/** Finds the moved routes to some addresses; empty if no declared router is new to a host. */
export function findMovedWays(
  before: Network,
  after: Network,
  addressesOf: () => readonly Ip[],
): readonly MovedWay[] {
  const routers = findStated(after);
  const movers = findMovers(before.snapshot, after.snapshot, routers);
  if (movers.length === 0) return [];
  const addresses = addressesOf();
  return movers.flatMap((mover) => addresses.flatMap((to) => moveOf(mover, to, routers) ?? []));
}

/** The route by which a host sends to an address, or null. */
export function routeTo(host: CompiledHost, destination: Ip): Route | null {
  const found = lookupRoute(host, {
    source: familyOf(destination).unspecified,
    destination,
    incoming: null,
    outgoing: null,
  });
  return found.kind === "found" ? found.route : null;
}

/** The networks that each stated router forwards, by its addresses. */
type Stated = ReadonlyMap<Ip, readonly Prefix[]>;

function findStated({ fleet }: Network): Stated {
  const devices = (fleet?.hosts ?? []).flatMap(({ device }) => device ?? []);
  return new Map(
    devices.flatMap(({ links, routes }) => {
      const own = links.flatMap(({ addresses }) => addresses);
      const networks = [
        ...routes.map(({ destination }) => destination),
        ...own.map(({ ip, length }) => ({ address: ip, length })),
      ];
      const families = new Set(routes.map(({ destination }) => familyOf(destination.address)));
      return own.filter(({ ip }) => families.has(familyOf(ip))).map(({ ip }) => [ip, networks] as const);
    }),
  );
}

interface Mover {
  readonly id: HostId;
  readonly old: CompiledHost;
  readonly young: CompiledHost;
}

/** Hosts that gain a route via a declared router. */
function findMovers(before: Snapshot, after: Snapshot, routers: Stated): readonly Mover[] {
  if (routers.size === 0) return [];
  const waysOf = ({ routes }: Host): readonly string[] =>
    routes.flatMap(({ gateway, destination: { address, length } }) =>
      gateway !== null && routers.has(gateway) ? [`${gateway} ${address}/${length}`] : [],
    );
  return [...after.hosts.values()].flatMap((young) => {
    const old = before.hosts.get(young.id);
    const known = new Set(old === undefined ? [] : waysOf(old));
    const isMoving = old !== undefined && waysOf(young).some((way) => !known.has(way));
    return isMoving ? [{ id: young.id, old: compileHost(old), young: compileHost(young) }] : [];
  });
}

function moveOf({ id, old, young }: Mover, to: Ip, routers: Stated): MovedWay | null {
  const was = routeTo(old, to);
  const is = routeTo(young, to);
  if (!was?.gateway || !is?.gateway || was.gateway === is.gateway) return null;
  const { gateway: router, destination: wanted } = is;
  const stated = routers.get(router);
  // All addresses of one router share the same list object.
  return stated === undefined || stated === routers.get(was.gateway)
    ? null
    : { from: id, to, router, stated, wanted, was: { ...was, gateway: was.gateway } };
}
