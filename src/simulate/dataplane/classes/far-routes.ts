import {
  cached,
  distinctRoutes,
  everyStage,
  type Group,
  groupBy,
  type Host,
  isSameList,
  memoized,
  type Route,
  roleOfLink,
  type StagedHost,
  soleRouteChange,
} from "#model/index.js";
import { buildLongestPrefixMatch, type Ip, type Prefix } from "#model/ip/index.js";
import { compileHost } from "../routing/compiled-host.js";
import { isMacName, type Name, networkName, prefixOfName } from "./names.js";
import { buildOverlaps } from "./overlaps.js";

/** A host's routes, by destination. */
export type RoutesByNetwork = ReadonlyMap<Name, Group<Route>>;

/** For an address, the hosts that have far routes to it, by index. Two hosts have the same text if those routes are alike. */
export type FarRoutesTo = (to: Ip) => ReadonlyMap<number, string>;

/** The routes via a gateway that a host has in all its stages, if it has no others to their networks. */
export const findKeptRoutes = memoized((host: StagedHost): RoutesByNetwork => {
  const [first, ...others] = everyStage(host);
  if (first === undefined || !first.routes.some(isPlain)) return new Map();
  const kept = new Map([...byNetwork(first.routes)].filter(([, routes]) => routes.every(isPlain)));
  let last = first;
  for (const stage of others) {
    for (const name of listChanged(last, stage, kept)) kept.delete(name);
    last = stage;
  }
  return kept.size > 0 && [first, ...others].every(takesAnyRedirect) ? kept : new Map();
});

function isPlain({ type, destination, gateway, link, from, nextHops }: Route): boolean {
  const isSingle = from === undefined && nextHops === undefined;
  return type === "unicast" && destination.length > 0 && gateway !== null && isSingle && !roleOfLink(link);
}

function byNetwork(routes: readonly Route[]): RoutesByNetwork {
  return groupBy(routes, ({ destination }) => networkName(destination));
}

function listChanged(last: Host, stage: Host, kept: RoutesByNetwork): readonly Name[] {
  if (last.routes === stage.routes || kept.size === 0) return [];
  const change = soleRouteChange(last.routes, stage.routes);
  if (change !== null) return [networkName(change.route.destination)];
  const now = byNetwork(stage.routes);
  const textsOf = (routes: readonly Route[] = []): readonly string[] =>
    routes.map(({ source: _, ...route }) => JSON.stringify(route));
  const isKept = (name: Name, routes: readonly Route[]): boolean =>
    isSameList(routes, now.get(name) ?? []) || isSameList(textsOf(routes), textsOf(now.get(name)));
  return [...kept].flatMap(([name, routes]) => (isKept(name, routes) ? [] : name));
}

/**
 * Whether a host's routes have no say in which redirects it accepts. Without `shared_media`, the kernel accepts a
 * redirect only to the gateway of some route (net/ipv4/route.c, __ip_do_redirect). A route to a far network could then
 * change the next hop of any packet, so such a host has no far routes.
 */
function takesAnyRedirect(host: Host): boolean {
  return compileHost(host).links.every((link) => link.hasSharedMedia || !link.acceptsRedirects);
}

/**
 * Finds each host's far routes: those that it keeps, to networks in which the fleet has nothing. No packet between hosts, pods or
 * tunnel ends looks them up, so they tell hosts apart only for flows into those networks.
 *
 * @param near Lists what the fleet claims or names, apart from gateways and the ends of tunnels.
 */
export function findFarRoutes(
  hosts: readonly StagedHost[],
  near: () => readonly Name[],
): readonly RoutesByNetwork[] {
  const kept = hosts.map(findKeptRoutes);
  if (kept.every(({ size }) => size === 0)) return kept;
  const names = new Set([...near(), ...hosts.flatMap(listLookedUp)]);
  const isNear = buildOverlaps([...names].flatMap((name) => (isMacName(name) ? [] : prefixOfName(name))));
  const isFar = ([{ destination }]: Group<Route>): boolean => !isNear(destination);
  return kept.map((own) => new Map([...own].filter(([, routes]) => isFar(routes))));
}

/** The addresses that a host may route by, although no host has them. */
export function listLookedUp(host: StagedHost): readonly Name[] {
  const stages = everyStage(host);
  const each = <T>(listOf: (stage: Host) => readonly T[] | undefined): readonly T[] =>
    [...new Set(stages.map(listOf))].flatMap((list) => list ?? []);
  const ofRoute = ({ type, destination, gateway, preferredSource, nextHops = [] }: Route) => [
    ...[gateway, preferredSource, ...nextHops.map((hop) => hop.gateway)],
    type === "local" ? networkName(destination) : null,
  ];
  const peers = each(({ wireguard }) => wireguard).flatMap((link) => link.peers);
  return [
    ...[...distinctRoutes(stages)].flatMap(ofRoute),
    ...each(({ addresses }) => addresses).map(({ peer }) => peer),
    ...each(({ neighbours }) => neighbours).map(({ ip }) => ip),
    ...each(({ fdb }) => fdb).map(({ remote }) => remote),
    ...peers.map(({ endpoint }) => (endpoint === null || endpoint === "ipv6" ? null : endpoint.address)),
    ...stages.map(({ owners }) => owners?.announced?.ip ?? null),
  ].filter((name) => name !== null);
}

/** One host's text about its far routes to one network. */
export interface FarFact {
  readonly host: number;
  readonly network: Prefix;
  readonly text: string;
}

const NOBODY: ReadonlyMap<number, string> = new Map();

/** Indexes the facts by address. A prefix length is part of the text, because a rule may suppress by it. */
export function indexFarRoutes(facts: readonly FarFact[]): FarRoutesTo {
  if (facts.length === 0) return () => NOBODY;
  const table = buildLongestPrefixMatch(facts.map((value) => ({ prefix: value.network, value })));
  const known = new Map<Ip, ReadonlyMap<number, string>>();
  const collect = (to: Ip): ReadonlyMap<number, string> => {
    const texts = new Map<number, string>();
    table.search(to, (found, length) => {
      for (const { host, text } of found) texts.set(host, `${texts.get(host) ?? ""}/${length} ${text};`);
      return false;
    });
    return texts.size === 0 ? NOBODY : texts;
  };
  return (to) => cached(known, to, collect);
}
