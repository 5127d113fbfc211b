import { everyStage, familyOfHost, groupBy, grouped, type Segment, type StagedHost } from "#model/index.js";
import { type Ip, type Prefix, prefixKey } from "#model/ip/index.js";
import { buildNumbers, type FactsContext } from "./fact-words.js";
import { type FarRoutesTo, findFarRoutes, indexFarRoutes } from "./far-routes.js";
import { findFixedNetworks } from "./fixed-networks.js";
import { eachClaim, findHomes, type Homes } from "./homes.js";
import { buildFactsReader, type ClassFacts, type PlacedHost } from "./host-facts.js";
import { type Name, networkName } from "./names.js";
import { findOverlayTables } from "./overlay-facts.js";
import { refineClasses } from "./refine.js";
import { findRuleFacts } from "./rule-facts.js";

/** The classes of a fleet's hosts, and the owners of its names. */
export interface FleetClasses {
  /** The class of each host. */
  readonly names: readonly string[];
  /** Wider classes, by what packets can tell alone: without labels and etcd's membership. */
  readonly twins: readonly string[];
  readonly homes: Homes;
  /** The far routes of each host, by the `prefixKey` of their networks. Routes that are alike have the same text. */
  readonly farRoutes: readonly ReadonlyMap<number | string, string>[];
  /** For flows to an address, the routes that still tell hosts of one class apart. */
  readonly farRoutesTo: FarRoutesTo;
  /** The hosts that a fact of another host may name, apart from flannel's table. */
  readonly named: ReadonlySet<number>;
  /** Missing if they were not sought, or if no host has a side link. */
  readonly main?: MainClasses;
}

/** The wider classes that a fleet has without its side links. They hold for all flows to the addresses that they cover. */
interface MainClasses {
  readonly hosts: readonly StagedHost[];
  readonly classes: FleetClasses;
  readonly covers: (to: Ip) => boolean;
}

/**
 * Groups interchangeable hosts. Exchanging two hosts of a group, with the names homed on them, maps the fleet onto itself, so a flow's
 * verdicts depend only on the groups of its ends. All hosts of a group have the same facts about themselves, and a host's fact about
 * another holds for that one's entire group: for every node of a full mesh, or for none. `ports` are the flows' ports other than
 * cluster ports and 22. If the caller lists all networks that are `special` to it, hosts may also differ in networks that only they have
 * a route to. They may always differ in the names of their links, and in far routes; `classesFor` splits them by those.
 */
export function classifyHosts(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  ports: readonly number[] = [],
  special: readonly Prefix[] | null = null,
): FleetClasses {
  const rules = areAllUnlike(hosts) ? null : findRuleFacts(hosts.flatMap(everyStage), ports);
  if (rules === null) {
    const names = hosts.map((_, host) => `c${host}`);
    return {
      names,
      twins: names,
      homes: findHomes([]),
      farRoutes: [],
      farRoutesTo: indexFarRoutes([]),
      named: new Set(hosts.keys()),
    };
  }
  const homes = findHomes(hosts, special);
  const inRules = [...rules.values()].flatMap(({ names }) => names);
  const overlays = findOverlayTables(hosts);
  const subnets = [...overlays.tables.keys()].flatMap(({ nodes }) =>
    nodes.map(({ subnet }) => networkName(subnet)),
  );
  const fixed = findFixedNetworks(hosts, homes, [...inRules, ...subnets]);
  const family = familyOfHost(hosts[0]?.stages[0] ?? {});
  const shared = { family, homes, rules, overlays, fixed, numberOf: buildNumbers() };
  const placed = placeHosts(hosts, segments, () => [
    ...hosts.flatMap((host, index) => listClaims(host, homes.routedBy(index))),
    ...[...rules.values()].flatMap(({ translated }) => translated),
    ...[...overlays.tables.keys()].flatMap(({ nodes }) => nodes.map(({ address }) => address)),
    ...subnets,
    ...(special ?? []).map(networkName),
  ]);
  const first = readFleet(placed, { ...shared, constants: null });
  const constants = first.frozen.size === 0 ? null : findSingles(first.facts);
  const { facts, frozen } = constants === null ? first : readFleet(placed, { ...shared, constants });
  const mentioned = facts.map(({ mentions }) => mentions);
  const refine = (start: readonly string[]): readonly string[] =>
    Array.from(refineClasses(start, mentioned), (name) => `c${name}`);
  const twins = refine(facts.map(({ key }, host) => (frozen.has(host) ? `alone ${host}` : key)));
  const hasMembers = facts.some(({ membership }) => membership !== "");
  const names = hasMembers
    ? refine(facts.map(({ membership }, host) => `${twins[host]} ${membership}`))
    : twins;
  const named = new Set(first.frozen);
  for (const { mentions } of first.facts)
    for (const mention of mentions) for (const host of mention.hosts) named.add(host);
  const farRoutes = facts.map(
    ({ far }) => new Map(far.map(({ network, text }) => [prefixKey(network), text])),
  );
  return {
    names,
    twins,
    homes,
    farRoutes,
    farRoutesTo: indexFarRoutes(facts.flatMap(({ far }) => far)),
    named,
  };
}

/** The class of each host for the flows to one address. */
export function classesFor({ names, farRoutesTo }: FleetClasses, to: Ip): readonly string[] {
  const far = farRoutesTo(to);
  return far.size === 0
    ? names
    : names.map((name, host) => (far.has(host) ? `${name} ${far.get(host)}` : name));
}

/** Hosts with different numbers of links cannot be exchanged, so none of their facts needs reading. */
function areAllUnlike(hosts: readonly StagedHost[]): boolean {
  return new Set(hosts.map(({ stages }) => stages[0]?.links.length)).size === hosts.length;
}

function placeHosts(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  near: () => readonly Name[],
): readonly PlacedHost[] {
  const all = segments.flatMap(({ id, ports }) => ports.map((port) => ({ ...port, segment: id })));
  const ports = groupBy(all, ({ host }) => host);
  const far = findFarRoutes(hosts, near);
  return hosts.map((host, at) => ({ host, ports: ports.get(host.id) ?? [], far: far[at] ?? new Map() }));
}

function listClaims(host: StagedHost, routed: readonly Prefix[]): readonly Name[] {
  const names = routed.map(networkName);
  eachClaim(host, (name) => names.push(name));
  return names;
}

interface FleetFacts {
  readonly facts: readonly ClassFacts[];
  readonly frozen: ReadonlySet<number>;
}

function readFleet(hosts: readonly PlacedHost[], context: Omit<FactsContext, "freeze">): FleetFacts {
  const frozen = new Set<number>();
  const freeze = (host: number): void => {
    if (context.constants?.has(host) !== true) frozen.add(host);
  };
  const read = buildFactsReader({ ...context, freeze });
  return { facts: hosts.map(read), frozen };
}

/** Hosts that are unique even before their mentions are considered. Naming them constrains no other host. */
function findSingles(facts: readonly ClassFacts[]): ReadonlySet<number> {
  const alike = grouped(facts.keys(), (host) => `${facts[host]?.key}${facts[host]?.membership}`);
  return new Set(alike.filter((hosts) => hosts.length === 1).flat());
}
