import { cached, grouped, memoized } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { isClusterLink, WORKLOAD_PORT } from "#model/nodes/index.js";
import { findDetours } from "./detours.js";
import { TOO_MANY_PATHS, type Trial, tryClass } from "./find-harm.js";
import type { Harm, PacketClass, PortClass } from "./packet-class.js";
import { describeSights, withoutPlainFilters } from "./plain-filters.js";
import { buildSplitPorts, type SplitPorts } from "./port-classes.js";
import { asSender, readRules } from "./rule-terms.js";
import { listOutcomes, type Walked } from "./send.js";
import type { ComparedSides, HostPair, Side } from "./sides.js";

/** What a change does to one class of packets, over all ports. */
export interface ClassResult {
  /** `ports` is null if all that work now are affected. */
  readonly harms: readonly { readonly harm: Harm; readonly ports: readonly PortClass[] | null }[];
  /** A ping is among them. */
  readonly losesPing: boolean;
  /** The ports that work on both sides, if they are in use or their path changes. */
  readonly watched: readonly TriedPorts[];
  /** If the class was tried without plain filters: its result with them, port by port. */
  readonly byPorts?: () => ClassResult;
  /** How many hops were simulated. */
  readonly hops: number;
}

interface TriedPorts {
  readonly ports: PortClass;
  readonly trial: Trial;
}

const ANY_PORT: PortClass = { sample: { protocol: "tcp", number: WORKLOAD_PORT }, ranges: [] };
const PING: PortClass = { ranges: [] };

/** Compares classes of packets. Ports are told apart only where a firewall on the path may see a difference. */
export function buildCompare(sides: ComparedSides): (packets: PacketClass) => ClassResult {
  const hasRules = sides.before.world.hasRules || sides.after.world.hasRules;
  const bridging = sides.hosts.filter(
    (host) => host.change === "more" && hasRulesOfItsOwn(host) && hasOwnBridge(host),
  );
  const splitPorts = buildSplitPorts();
  const tryAll = (packets: PacketClass): readonly TriedPorts[] => {
    const { port } = packets.use ?? {};
    if (packets.use?.evidence.kind === "ping") return [tryPorts(sides, packets, PING)];
    if (port !== undefined)
      return [tryPorts(sides, packets, { sample: port, ranges: [{ from: port.number, to: port.number }] })];
    return hasRules ? tryOnPath(sides, packets, bridging, splitPorts) : [tryPorts(sides, packets, ANY_PORT)];
  };
  return (packets) => summarise(packets, tryAll(packets));
}

/** The same, but the ports of a class are not tried if no filter can treat them differently than before. */
export function buildShortCompare(sides: ComparedSides): (packets: PacketClass) => ClassResult {
  const compare = buildCompare(sides);
  if (sides.hosts.every(({ before }) => withoutPlainFilters(before) === before)) return compare;
  const tryUnfiltered = buildTryUnfiltered(sides);
  return (packets) => {
    const trial = packets.use === undefined ? tryUnfiltered(packets) : null;
    if (trial === null) return compare(packets);
    return { ...summarise(packets, [{ ports: ANY_PORT, trial }]), byPorts: () => compare(packets) };
  };
}

/**
 * Tries a class without plain filters. If that shows no harm, and they do not change and see the same packets on both sides,
 * they drop the same ports, so no port needs a trial. Otherwise null.
 */
function buildTryUnfiltered(sides: ComparedSides): (packets: PacketClass) => Trial | null {
  const isSteady = memoized((host: HostPair): boolean => {
    const { before, after } = host;
    const tellsPorts = before.filter !== undefined || readRules(withoutPlainFilters(before)).ports.length > 0;
    return !tellsPorts && readRules(before).text === readRules(after).text && !hasOtherPorts(host);
  });
  const unfiltered = (side: Side): Side => ({ ...side, world: side.unfiltered });
  const bare = { ...sides, before: unfiltered(sides.before), after: unfiltered(sides.after) };
  const areBridgesSteady = sides.hosts.filter(hasOwnBridge).every(isSteady);
  return (packets) => {
    const { before, after } = packets.exchanges;
    const ends = [before.host, ...(sides.before.world.owners.get(before.to) ?? [])].flatMap(
      (host) => sides.hosts[host] ?? [],
    );
    if (!areBridgesSteady || before.incoming !== after.incoming || !ends.every(isSteady)) return null;
    const trial = tryClass(bare, packets, ANY_PORT.sample);
    const isSeenAlike = `${trial.before.map(describeSights)}` === `${trial.after.map(describeSights)}`;
    // Packets that fail without filters fail with them too, and are not sent again.
    const isHarmless =
      trial.result === "idle" ? trial.after.length === 0 : trial.result === "kept" && isSeenAlike;
    return isHarmless && listPassed(sides, packets, [...trial.before, ...trial.after]).every(isSteady)
      ? trial
      : null;
  };
}

function listPassed(
  { hosts }: ComparedSides,
  { exchanges }: PacketClass,
  outcomes: readonly Walked[],
): readonly HostPair[] {
  const met = outcomes.flatMap(({ transfers }) => transfers.flatMap(({ receiver }) => receiver?.host ?? []));
  return [...new Set([exchanges.before.host, exchanges.after.host, ...met])].flatMap(
    (index) => hosts[index] ?? [],
  );
}

function tryPorts(sides: ComparedSides, packets: PacketClass, ports: PortClass): TriedPorts {
  return { ports, trial: tryClass(sides, packets, ports.sample) };
}

function hasRulesOfItsOwn({ before, after }: HostPair): boolean {
  return readRules(before).text !== "" || readRules(after).text !== "";
}

/** Its rules may see packets that it does not route. */
function hasOwnBridge({ after }: HostPair): boolean {
  return after.links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
}

/** Tries the ports of a class, as the rules on its path split them. One stands for all if all rules see the same packets on both sides, and steer none. */
function tryOnPath(
  sides: ComparedSides,
  packets: PacketClass,
  bridging: readonly HostPair[],
  splitPorts: SplitPorts,
): readonly TriedPorts[] {
  const { exchanges, to } = packets;
  const isMasqueraded = to.kind !== "pods";
  const before = listOutcomes(sides.before.routing, { ...exchanges.before, isMasqueraded });
  const after = listOutcomes(sides.after.routing, { ...exchanges.after, isMasqueraded });
  if (before === null || after === null) return [{ ports: ANY_PORT, trial: TOO_MANY_PATHS }];
  const onPath = listPassed(sides, packets, [...before, ...after]);
  const isForwarded = onPath.some(
    ({ index, before: host }) =>
      readRules(host).redirects && before[0]?.request?.nextHop === null && before[0].request.host === index,
  );
  const behind = isForwarded ? sides.hosts.filter(({ change }) => change !== "none") : [];
  const ruled = [...new Set([...onPath, ...bridging, ...behind])].filter(hasRulesOfItsOwn);
  const mayDiffer = (host: HostPair): boolean =>
    readRules(host.before).text !== readRules(host.after).text ||
    (host.change !== "none" && readRules(host.after).marks) ||
    (host.change === "more" && readRules(host.after).masquerades);
  const isSamePath =
    exchanges.before.incoming === exchanges.after.incoming && describePaths(before) === describePaths(after);
  const isSameForAll = isSamePath && !isForwarded && !ruled.some(mayDiffer) && !ruled.some(hasOtherPorts);
  const detours = isSamePath ? { terms: [], sources: [] } : findDetours(sides);
  if (isSameForAll || ruled.length + detours.terms.length === 0) return [tryPorts(sides, packets, ANY_PORT)];
  const isSender = ({ index }: HostPair): boolean =>
    index === exchanges.before.host && !mayAccept(sides, index, [...before, ...after]);
  const terms = ruled.flatMap((host) =>
    [readRules(host.before), readRules(host.after)].map((each) => (isSender(host) ? asSender(each) : each)),
  );
  terms.push(...detours.terms);
  // A host on the path may masquerade the packet.
  const addresses = [
    ...[exchanges.before, exchanges.after].flatMap(({ source, pod, to: destination }) =>
      [source ?? pod ?? [], destination].flat(),
    ),
    ...onPath.flatMap((host) => [...host.before.addresses, ...host.after.addresses].map(({ ip }) => ip)),
    ...detours.sources,
  ];
  return trySplit(sides, packets, (known) => splitPorts(terms, known), new Set(addresses));
}

/** Whether a request may end on this host: the routes lead there or to no known end, or some rule may divert it. */
function mayAccept(sides: ComparedSides, host: number, outcomes: readonly Walked[]): boolean {
  const endsThere = ({ request }: Walked): boolean =>
    request === null || (request.host === host && request.nextHop === null);
  return outcomes.some(endsThere) || mayDivert(sides);
}

const mayDivert = memoized(({ hosts }: ComparedSides): boolean =>
  hosts
    .flatMap(({ before, after }) => [before, after])
    .map(readRules)
    .some(({ redirects, marks }) => redirects || marks),
);

/**
 * A rule for other addresses tells no ports apart. But NAT may give the packets such an address, so the ports are split again until no
 * trial shows a new one.
 */
function trySplit(
  sides: ComparedSides,
  packets: PacketClass,
  split: (addresses: readonly Ip[]) => readonly PortClass[],
  addresses: Set<Ip>,
): readonly TriedPorts[] {
  const trials = new Map<string, Trial>();
  const tryOnce = ({ sample }: PortClass): Trial =>
    cached(trials, `${sample?.protocol} ${sample?.number}`, () => tryClass(sides, packets, sample));
  for (;;) {
    const known = [...addresses];
    const tried = split(known).map((ports) => ({ ports, trial: tryOnce(ports) }));
    for (const { walk } of tried.flatMap(({ trial }) => [...trial.before, ...trial.after]))
      for (const { reply } of walk.connections) addresses.add(reply.source).add(reply.destination);
    if (addresses.size === known.length) return tried;
  }
}

/** Rules may name the ports of a bridge. */
const hasOtherPorts = memoized(({ before, after, change }: HostPair): boolean => {
  const portsOf = ({ links }: typeof before): string =>
    links
      .flatMap(({ name, master }) => (master === null ? [] : `${name} ${master}`))
      .sort()
      .join();
  return change === "more" && portsOf(before) !== portsOf(after);
});

function describePaths(outcomes: readonly Walked[]): string {
  const hopsOf = ({ transfers }: Walked): readonly string[] =>
    transfers.map(
      ({ host, link, nextHop, packet, receiver }) =>
        `${host} ${link.name} ${nextHop} ${packet.source} ${receiver?.host} ${receiver?.link}`,
    );
  return outcomes.map((outcome) => `${outcome.verdict} ${hopsOf(outcome)}`).join("\n");
}

/** If only a few ports were open, their numbers say more than "all". */
function isMost(ports: PortClass): boolean {
  return ports === ANY_PORT || ports.ranges.reduce((sum, { from, to }) => sum + to - from, 0) > 2 ** 15;
}

function summarise({ use }: PacketClass, tried: readonly TriedPorts[]): ClassResult {
  const harmed = tried.flatMap(({ ports, trial: { result } }) =>
    typeof result === "string" ? [] : { ports, harm: result },
  );
  const kept = tried.filter(({ trial }) => trial.result === "kept");
  const keepsNone = use?.port === undefined && use?.evidence.kind !== "ping" && kept.length === 0;
  // Nobody needs a machine for its pings alone.
  const keepsNoPort = use?.port === undefined && kept.every(({ ports }) => ports.sample === undefined);
  const isMachineLost = use?.evidence.kind === "file" ? keepsNoPort : keepsNone && use !== undefined;
  return {
    harms: isMachineLost ? describeMachine(harmed) : describePorts(harmed, keepsNone),
    losesPing: harmed.some(({ ports, harm }) => ports.ranges.length === 0 && !("was" in harm)),
    watched: kept.filter(
      ({ trial }) =>
        use?.evidence.kind === "connection" || describePaths(trial.before) !== describePaths(trial.after),
    ),
    hops: tried.reduce((sum, { trial }) => sum + trial.hops, 0),
  };
}

interface HarmedPorts {
  readonly ports: PortClass;
  readonly harm: Harm;
}

function describePorts(harmed: readonly HarmedPorts[], keepsNone: boolean): ClassResult["harms"] {
  const isAll = keepsNone && harmed.some(({ ports }) => isMost(ports));
  return grouped(harmed, ({ harm }) => harm.kind).map((same) => ({
    harm: same[0].harm,
    ports: isAll && same.length === harmed.length ? null : same.map(({ ports }) => ports),
  }));
}

/** A machine that keeps no port is harmed as a whole, by what happens to most of them. */
function describeMachine(harmed: readonly HarmedPorts[]): ClassResult["harms"] {
  const main = harmed.find(({ ports }) => isMost(ports)) ?? harmed[0];
  return main === undefined ? [] : [{ harm: main.harm, ports: null }];
}
