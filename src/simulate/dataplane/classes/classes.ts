import { everyStage, grouped, type HostId, type Segment, type StagedHost } from "#model/index.js";
import { buildNumbers, type FactsContext } from "./fact-words.js";
import { findFixedNetworks } from "./fixed-networks.js";
import { findHomes, type Homes } from "./homes.js";
import { buildFactsReader, type ClassFacts } from "./host-facts.js";
import { networkName } from "./names.js";
import { findOverlayTables } from "./overlay-facts.js";
import { refineClasses } from "./refine.js";
import { findRuleFacts } from "./rule-facts.js";

/** The hosts of a fleet in classes, and whose its names are. */
export interface FleetClasses {
  /** The class of each host. */
  readonly names: readonly string[];
  readonly homes: Homes;
}

/**
 * Groups hosts that are interchangeable: exchanging two of a group, with the names that have their home there, maps the fleet onto
 * itself, so a flow's verdicts depend on the groups of its ends alone. All hosts of a group say the same of themselves, and what one host
 * says of another it says of all hosts of that one's group: of each node of a full mesh, or of none. `ports`: those that flows have
 * besides the ports of clusters and 22.
 */
export function classifyHosts(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  ports: readonly number[] = [],
): FleetClasses {
  const homes = findHomes(hosts);
  const rules = findRuleFacts(hosts.flatMap(everyStage), ports);
  if (rules === null) return { names: hosts.map((_, host) => `c${host}`), homes };
  const named = [...rules.values()].flatMap(({ names }) => names);
  const overlays = findOverlayTables(hosts);
  const subnets = [...overlays.tables.keys()].flatMap(({ nodes }) =>
    nodes.map(({ subnet }) => networkName(subnet)),
  );
  const fixed = findFixedNetworks(hosts, homes, [...named, ...subnets]);
  const shared = { homes, rules, overlays, fixed, numberOf: buildNumbers() };
  const wiring = indexWiring(segments);
  const first = readFleet(hosts, wiring, { ...shared, constants: null });
  const constants = first.frozen.size === 0 ? null : findSingles(first.facts);
  const { facts, frozen } = constants === null ? first : readFleet(hosts, wiring, { ...shared, constants });
  const start = facts.map(({ key }, host) => (frozen.has(host) ? `alone ${host}` : key));
  const classes = refineClasses(
    start,
    facts.map(({ mentions }) => mentions),
  );
  return { names: Array.from(classes, (name) => `c${name}`), homes };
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
    const { key, mentions } = read(host, index);
    return { key: `${wiring.get(host.id) ?? ""}\n${key}`, mentions };
  });
  return { facts, frozen };
}

/** Hosts that nobody else is like, even before it is asked whom they mention: naming them ties nobody else. */
function findSingles(facts: readonly ClassFacts[]): ReadonlySet<number> {
  const alike = grouped(facts.keys(), (host) => facts[host]?.key);
  return new Set(alike.filter((hosts) => hosts.length === 1).flat());
}

function indexWiring(segments: readonly Segment[]): ReadonlyMap<HostId, string> {
  const wiring = new Map<HostId, string>();
  for (const segment of segments) {
    for (const port of segment.ports) {
      wiring.set(port.host, `${wiring.get(port.host) ?? ""} ${port.link}@${segment.id}`);
    }
  }
  return wiring;
}
