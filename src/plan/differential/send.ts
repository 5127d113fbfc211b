import { isUnstatedWay, networkOf } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import {
  buildChooser,
  type CompiledHost,
  type Exchange,
  type ExchangeOutcome,
  HOP_RULE,
  MAX_HOPS,
  type PacketEnd,
  startWalk,
  type Walk,
  type World,
  walkExchange,
} from "#simulate/dataplane/index.js";
import type { HostPort } from "./packet-class.js";

/** An outcome, with the walk that led to it. */
export interface Walked extends ExchangeOutcome {
  readonly walk: Walk;
}

/** All outcomes of an exchange that the kernel may choose, if the rules that are not understood let its packets pass. */
export function* sendAll(world: World, exchange: Exchange, isTraced = false): Generator<Walked, void> {
  const chooser = buildChooser();
  do {
    const walk = startWalk(world, chooser, isTraced);
    const outcome = walkExchange(walk, exchange);
    if (!walk.questions.some(({ answer }) => answer)) yield { walk, ...outcome };
  } while (chooser.advance());
}

/** The choices of routers and load balancers multiply along a path. */
const MAX_PATHS = 4096;

/** The outcomes of `sendAll`; null if there are too many. */
export function listOutcomes(world: World, exchange: Exchange, isTraced = false): readonly Walked[] | null {
  const outcomes: Walked[] = [];
  for (const outcome of sendAll(world, exchange, isTraced))
    if (outcomes.push(outcome) > MAX_PATHS) return null;
  return outcomes;
}

/** So many firewall rules cost as much as a hop. */
const RULES_PER_HOP = 50;

/** The work of simulating these outcomes, in hops. Too many to list count as paths of the greatest length. */
export function countHops(outcomes: readonly Walked[] | null): number {
  if (outcomes === null) return MAX_PATHS * MAX_HOPS;
  return outcomes.reduce(
    (sum, { transfers, walk }) => sum + 1 + transfers.length + walk.rulesTried / RULES_PER_HOP,
    0,
  );
}

/** Where the request ends, with the kernel's first choices. */
export function findArrival(world: World, exchange: Exchange): PacketEnd | null {
  const [first] = sendAll(world, exchange);
  return first?.request ?? null;
}

/** Where a request and its reply leave the fleet, without the names of links: to a gateway, into a subnet, or through a host's uplink. */
export function listBorders({ request, reply, transfers }: Walked): readonly string[] {
  return [request, reply].flatMap((end) => {
    if (end?.nextHop == null) return [];
    const { host, nextHop, packet } = end;
    if (nextHop !== packet.destination) return `via ${nextHop}`;
    const addresses = transfers.findLast((each) => each.packet === packet)?.link.addresses ?? [];
    return addresses.some((own) => contains(networkOf(own), nextHop))
      ? `subnet of ${nextHop}`
      : `uplink of ${host}`;
  });
}

/** The host and the reason at which an exchange fails or becomes unknown. */
export function explainEnd(world: World, exchange: Exchange): string {
  const outcomes = listOutcomes(world, exchange, true) ?? [];
  const failed = outcomes.find(({ verdict }) => verdict !== "delivered") ?? outcomes[0];
  if (failed?.verdict === "loop") return "the packets loop";
  const hop = failed?.walk.hops?.findLast(({ decision }) => decision === "drop" || decision === "unknown");
  const last = failed?.transfers.at(-1);
  const isMisrouted =
    failed?.verdict === "lost-reply" && hop?.filter === undefined && last?.receiver === null;
  if (hop === undefined || isMisrouted) return "the replies are not routed back to the sender";
  const isOfRule = hop.filter !== undefined && hop.rule !== HOP_RULE.unreadFilter;
  return `on \`${hop.host}\`, ${isOfRule ? `${hop.rule} drops the packets` : hop.why.replace(/\.$/, "")}`;
}

/** The host and port for which the packet was that a rule drops; null if no rule does, or if no host has its destination. */
export function findBlockedPort(world: World, exchange: Exchange): HostPort | null {
  const failed = listOutcomes(world, exchange, true)?.find(({ verdict }) => verdict !== "delivered");
  const port = failed?.walk.hops?.findLast(({ decision }) => decision === "drop")?.filter?.port;
  // A tunnel's payload may be for a pod, and is listed after the packet that carries it.
  const targets = [exchange.to, ...(failed?.transfers ?? []).map(({ packet }) => packet.destination)];
  const owner = targets.flatMap((to) => world.owners.get(to)?.[0] ?? []).at(-1);
  return port === undefined || owner === undefined ? null : { host: stateIn(world, owner).host.id, port };
}

/** A host of a world that has one state of each. */
export function stateIn({ hosts }: World, host: number): CompiledHost {
  const state = hosts[host]?.stages[0];
  if (state === undefined) throw new RangeError(`there is no host ${host}`);
  return state;
}

/** The length of a host's longest route to an address, in any table; 0 for a default route, and -1 for none. */
export function longestRoute(world: World, host: number, address: Ip): number {
  const { tables, linkByName } = stateIn(world, host);
  const lengths = [...tables.values()]
    .flatMap((table) => table.lookup(address) ?? [])
    .map(({ link, destination }) => {
      const out = link === null ? undefined : linkByName.get(link);
      return out !== undefined && isUnstatedWay(out.link) ? -1 : destination.length;
    });
  return Math.max(-1, ...lengths);
}
