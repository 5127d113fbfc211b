import {
  everyStage,
  familyOfHost,
  grouped,
  type HostId,
  type Segment,
  type StagedHost,
} from "#model/index.js";
import type { Prefix } from "#model/ip/index.js";
import { buildNumbers, type FactsContext } from "./fact-words.js";
import { findFixedNetworks } from "./fixed-networks.js";
import { findHomes, type Homes } from "./homes.js";
import { buildFactsReader, type ClassFacts } from "./host-facts.js";
import { networkName } from "./names.js";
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
  /** The hosts that a fact of another host may name, apart from flannel's table. */
  readonly named: ReadonlySet<number>;
}

/**
 * Groups interchangeable hosts. Exchanging two hosts of a group, with the names homed on them, maps the fleet onto itself, so a flow's
 * verdicts depend only on the groups of its ends. All hosts of a group have the same facts about themselves, and a host's fact about
 * another holds for that one's entire group: for every node of a full mesh, or for none. `ports` are the flows' ports other than
 * cluster ports and 22. If the caller lists all networks that are `special` to it, hosts may also differ in networks that only they have
 * a route to.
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
    return { names, twins: names, homes: findHomes([]), named: new Set(hosts.keys()) };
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
  const wiring = indexWiring(segments);
  const first = readFleet(hosts, wiring, { ...shared, constants: null });
  const constants = first.frozen.size === 0 ? null : findSingles(first.facts);
  const { facts, frozen } = constants === null ? first : readFleet(hosts, wiring, { ...shared, constants });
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
  return { names, twins, homes, named };
}

/** Hosts with different numbers of links cannot be exchanged, so none of their facts needs reading. */
function areAllUnlike(hosts: readonly StagedHost[]): boolean {
  return new Set(hosts.map(({ stages }) => stages[0]?.links.length)).size === hosts.length;
}

interface FleetFacts {
  readonly facts: readonly ClassFacts[];
  readonly frozen: ReadonlySet<number>;
}

function readFleet(
  hosts: readonly StagedHost[],
  wiring: ReadonlyMap<HostId, string>,
  context: Omit<FactsContext, "freeze">,
): FleetFacts {
  const frozen = new Set<number>();
  const freeze = (host: number): void => {
    if (context.constants?.has(host) !== true) frozen.add(host);
  };
  const read = buildFactsReader({ ...context, freeze });
  const facts = hosts.map((host, index) => {
    const { key, ...rest } = read(host, index);
    return { key: `${wiring.get(host.id) ?? ""}\n${key}`, ...rest };
  });
  return { facts, frozen };
}

/** Hosts that are unique even before their mentions are considered. Naming them constrains no other host. */
function findSingles(facts: readonly ClassFacts[]): ReadonlySet<number> {
  const alike = grouped(facts.keys(), (host) => `${facts[host]?.key}${facts[host]?.membership}`);
  return new Set(alike.filter((hosts) => hosts.length === 1).flat());
}

function indexWiring(segments: readonly Segment[]): ReadonlyMap<HostId, string> {
  const wiring = new Map<HostId, string>();
  for (const segment of segments) {
    for (const port of segment.ports) {
      wiring.set(
        port.host,
        `${wiring.get(port.host) ?? ""} ${port.link}@${segment.id}${port.followsHost ? "~" : "#"}${port.vlan ?? 0}`,
      );
    }
  }
  return wiring;
}
