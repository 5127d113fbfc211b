import type { DeviceFacts, Host, HostId, Route, Snapshot } from "#model/index.js";
import { familyOf, formatPrefix, type Ip, isIPv6, isLinkLocalIp, type Prefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type CompiledHost, compileHost, lookupOwnRoute, topologyOf } from "#simulate/dataplane/index.js";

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
  if (routers.size === 0) return [];
  const movers = findMovers(before.snapshot, after.snapshot, withFormerAddresses(routers, before, after));
  if (movers.length === 0) return [];
  const addresses = addressesOf();
  return movers.flatMap((mover) => addresses.flatMap((to) => moveOf(mover, to) ?? []));
}

/** The route by which a host sends to an address, or null. */
export function routeTo(host: CompiledHost, destination: Ip): Route | null {
  const found = lookupOwnRoute(host, destination);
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

/** A router that only gets other addresses, and keeps its routes, is still the same router. */
function withFormerAddresses(routers: Stated, before: Network, after: Network): Stated {
  const later = new Map(after.fleet?.hosts.map(({ id, device }) => [id, device]));
  const former = (before.fleet?.hosts ?? []).flatMap(({ id, device: was }) => {
    const is = later.get(id);
    if (was === undefined || is === undefined || !keepsRoutes(was, is)) return [];
    const kept = listAddresses(is);
    return listAddresses(was).flatMap((ip) => {
      const heir = kept.find((each) => familyOf(each) === familyOf(ip));
      const networks = heir === undefined || kept.includes(ip) ? undefined : routers.get(heir);
      return networks === undefined ? [] : [[ip, networks] as const];
    });
  });
  return new Map([...former, ...routers]);
}

function keepsRoutes(was: DeviceFacts, is: DeviceFacts): boolean {
  const kept = new Set(is.routes.map(({ destination }) => formatPrefix(destination)));
  return was.routes.every(({ destination }) => kept.has(formatPrefix(destination)));
}

function listAddresses({ links }: DeviceFacts): readonly Ip[] {
  return links.flatMap(({ addresses }) => addresses.map(({ ip }) => ip));
}

/** A host before or after the change. */
interface Sender {
  readonly host: Host;
  /** What the next hop of a route is declared to forward. All addresses of one router share the same list object. */
  readonly statedBy: (route: Route) => readonly Prefix[] | undefined;
}

interface Mover {
  readonly old: Sender;
  readonly young: Sender;
}

/** Hosts that gain a route via a declared router. */
function findMovers(before: Snapshot, after: Snapshot, routers: Stated): readonly Mover[] {
  const waysOf = ({ host, statedBy }: Sender): readonly string[] =>
    host.routes
      .filter(statedBy)
      .map(({ gateway, destination: { address, length } }) => `${gateway} ${address}/${length}`);
  return [...after.hosts.values()].flatMap((host) => {
    const was = before.hosts.get(host.id);
    if (was === undefined) return [];
    const [old, young] = [senderIn(before, was, routers), senderIn(after, host, routers)];
    const known = new Set(waysOf(old));
    return waysOf(young).some((way) => !known.has(way)) ? { old, young } : [];
  });
}

/** Fleet files rarely list a link-local address, and it names a router only on its own segment. */
function senderIn(snapshot: Snapshot, host: Host, routers: Stated): Sender {
  const isLocal = (ip: Ip): boolean => isIPv6(ip) && isLinkLocalIp(ip);
  const statedBy: Sender["statedBy"] = ({ gateway, link }) => {
    if (gateway === null) return undefined;
    if (link === null || !isLocal(gateway)) return routers.get(gateway);
    const owner = topologyOf(snapshot)
      .neighboursOf(host, link)
      .find((near) => near.host.addresses.some((own) => own.ip === gateway && own.link === near.link.name));
    return routers.get(
      owner?.host.addresses.find(({ ip }) => !isLocal(ip) && routers.has(ip))?.ip ?? gateway,
    );
  };
  return { host, statedBy };
}

function moveOf({ old, young }: Mover, to: Ip): MovedWay | null {
  const was = routeTo(compileHost(old.host), to);
  const is = routeTo(compileHost(young.host), to);
  if (!was?.gateway || !is?.gateway || was.gateway === is.gateway) return null;
  const { gateway: router, destination: wanted } = is;
  const stated = young.statedBy(is);
  return stated === undefined || stated === old.statedBy(was)
    ? null
    : { from: young.host.id, to, router, stated, wanted, was: { ...was, gateway: was.gateway } };
}
