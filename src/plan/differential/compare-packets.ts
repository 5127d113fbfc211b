import type { HostId } from "#model/index.js";
import type { Family, Ip } from "#model/ip/index.js";
import type { NetworkEnds, PlanIntent } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import { isMutual } from "#plan/uses/index.js";
import type { Exchange } from "#simulate/dataplane/index.js";
import { type AddressSpace, splitAddresses } from "./address-classes.js";
import { markClosedListeners } from "./closed-listeners.js";
import { buildCompare, buildShortCompare, type ClassResult } from "./compare-class.js";
import { markEndedForwards } from "./ended-forwards.js";
import { findHostKinds } from "./host-kinds.js";
import { listClasses } from "./list-classes.js";
import { listMutualPackets } from "./mutual-packets.js";
import type { PacketClass, PacketLoss } from "./packet-class.js";
import { describeSights } from "./plain-filters.js";
import { listBorders } from "./send.js";
import { type ComparedSides, type HostPair, openSides } from "./sides.js";
import { isStatedTunnel } from "./stated-tunnels.js";
import { EVERY_CLASS, openTwins, type Selection } from "./twin-packets.js";
import { isOfOneHost, listNamedPackets, listNeededPackets } from "./use-packets.js";
import { buildChooseHarms, findAllowance } from "./weigh-harms.js";

/** What a change does to all packets. */
export interface PacketComparison {
  readonly losses: readonly PacketLoss[];
  /** What must also work in between. */
  readonly watched: readonly WatchedClass[];
  /** What else must, if hosts with different labels move in different phases. */
  readonly watchedApart: (labelOf: (host: HostId) => string) => readonly WatchedClass[];
  /** false if there are too many classes to try them all. */
  readonly isComplete: boolean;
}

/** Packets to one port that work on both sides. */
export interface WatchedClass extends Omit<PacketLoss, "harm"> {
  readonly family: Family;
  readonly exchange: Exchange;
  /** Where their request or reply leaves the fleet on either side. */
  readonly borders: ReadonlySet<string>;
  /** The hosts that they pass, and the addresses that they have, on either side. */
  readonly path: readonly HostId[];
  readonly addresses: readonly Ip[];
  /** Set if the packets stand for all ports, as sent without plain filters. In a state in which those see anything else, each port counts. */
  readonly unfiltered?: {
    readonly sights: ReadonlySet<string>;
    readonly byPorts: () => readonly WatchedClass[];
  };
}

const NO_CLASS: Selection = { ...EVERY_CLASS, isOpen: () => false };

/** Up to this many hosts, grouping them costs more than it saves. */
const FEW_HOSTS = 8;
/** Up to this many hosts, a loss is listed with the addresses of each. */
const LISTED_HOSTS = 32;
/** Some ten seconds for each family. */
const MAX_HOPS = 2_000_000;

/** Sends one packet of each class before and after a change. Both networks must have the same hosts. */
export function comparePackets(
  networks: NetworkEnds,
  intent: PlanIntent,
  uses: readonly Use[],
): PacketComparison {
  return joinFamilies(openSides(networks, intent, uses).map(compareFamily));
}

/** The same for the connections, the probes and the hosts' needs of each other among these uses, and no other packets. */
export function compareConnections(
  networks: NetworkEnds,
  intent: PlanIntent,
  uses: readonly Use[],
): PacketComparison {
  const seen = uses.filter((use) => isOfOneHost(use) || isMutual(use));
  const families = seen.length === 0 ? [] : openSides(networks, intent, seen);
  const groupsOf = (sides: ComparedSides) => (sides.mutual.length === 0 ? [] : findHostKinds(sides).groups);
  return joinFamilies(families.map((sides) => compareGroups(sides, groupsOf(sides), () => NO_CLASS)));
}

function joinFamilies(found: readonly PacketComparison[]): PacketComparison {
  return {
    losses: found.flatMap(({ losses }) => losses),
    watched: found.flatMap(({ watched }) => watched),
    watchedApart: (labelOf) => found.flatMap(({ watchedApart }) => watchedApart(labelOf)),
    isComplete: found.every(({ isComplete }) => isComplete),
  };
}

/** Tries each class of packets between all hosts. A shorter comparison must agree with it. */
export function compareEachHost(sides: ComparedSides): PacketComparison {
  return compareGroups(
    sides,
    sides.hosts.map((host) => [host]),
  );
}

function compareFamily(sides: ComparedSides): PacketComparison {
  if (sides.hosts.length <= FEW_HOSTS) return compareEachHost(sides);
  const kinds = findHostKinds(sides);
  const twins = openTwins(sides, kinds);
  const compared = compareGroups(sides, kinds.groups, twins.skipHarmless);
  const folded: PacketComparison = {
    ...compared,
    watchedApart: (labelOf) => {
      const select = compared.watched.length === 0 ? null : twins.selectApart(labelOf);
      return select === null ? [] : compareGroups(sides, kinds.groups, select).watched;
    },
  };
  if (folded.losses.length === 0 || sides.hosts.length > LISTED_HOSTS) return folded;
  // This pass only adds each host's own addresses to the losses, so it leaves out the kinds of traffic that lose nothing.
  const kindOf = ({ from, to }: Pick<PacketClass, "from" | "to">): string => `${from?.kind} ${to.kind}`;
  const lost = new Set(folded.losses.map(kindOf));
  const listed = compareGroups(
    sides,
    sides.hosts.map((host) => [host]),
    (space) => {
      const { isOpen, settle } = openTwins(sides, kinds).skipHarmless(space);
      return { isOpen: (ends) => lost.has(kindOf(ends)) && isOpen(ends), settle };
    },
  );
  return listed.isComplete ? { ...folded, losses: listed.losses } : folded;
}

/**
 * The first host of each group sends for all of it. Hosts that are alike at both ends may still move in different phases, so the last
 * one may send too, for the states between: packets then go to hosts that move earlier, later and at the same time. Without
 * `select`, every class and port is tried.
 */
function compareGroups(
  sides: ComparedSides,
  groups: readonly (readonly HostPair[])[],
  select?: (space: AddressSpace) => Selection,
): PacketComparison {
  const senders = groups.flatMap((group) => group.filter((_, at) => at === 0 || at === group.length - 1));
  const hosts = groups.flatMap((group) => group.filter((_, at) => at <= 1 || at === group.length - 1));
  const members = new Map(groups.map((group) => [group[0]?.id, group.map(({ id }) => id)]));
  const compare = (select ? buildShortCompare : buildCompare)(sides);
  const space = splitAddresses(sides, hosts);
  const { isOpen, settle } = select?.(space) ?? EVERY_CLASS;
  const losses: PacketLoss[] = [];
  const watched: WatchedClass[] = [];
  const chooseHarms = buildChooseHarms(sides);
  const add = (packets: PacketClass): number => {
    const result = compare(packets);
    const owner = sides.hosts[sides.before.world.owners.get(packets.to.sample)?.[0] ?? -1]?.id;
    const harms = chooseHarms(packets, result);
    if (packets.use === undefined)
      settle({ isHarmed: harms.length > 0, isWatched: result.watched.length > 0 });
    if (harms.length + result.watched.length === 0) return result.hops;
    // A use is its own host's, unless any host may have it.
    const alike = (packets.use?.host ? undefined : members.get(packets.host)) ?? [packets.host];
    const known = { ...packets, hosts: alike, owner, allowedBy: findAllowance(sides.intent, packets, owner) };
    if (packets.use !== undefined || members.has(packets.host))
      losses.push(...harms.map((each) => ({ ...known, ...each })));
    watched.push(...listWatched(sides, known, result));
    return result.hops;
  };
  const found = { watched, watchedApart: () => [] };
  for (const packets of listNeededPackets(sides, senders)) add(packets);
  let hops = 0;
  for (const some of [
    listMutualPackets(sides, groups, () => losses.length),
    listNamedPackets(sides, groups, space, () => losses.length),
    listClasses(sides, space, { senders, hosts }, isOpen),
  ])
    for (const packets of some) {
      if (hops > MAX_HOPS) return { ...found, losses, isComplete: false };
      hops += add(packets);
    }
  const marked = markClosedListeners(sides, markEndedForwards(sides, losses), { ...space, hosts });
  return { ...found, losses: marked, isComplete: true };
}

/** Only packets that are sent in the same way on both sides have one way to be sent in between. */
function listWatched(
  sides: ComparedSides,
  packets: Omit<PacketLoss, "harm" | "ports">,
  { watched, byPorts }: ClassResult,
): readonly WatchedClass[] {
  const { family, hosts } = sides;
  const { before, after } = packets.exchanges;
  const isSentAlike =
    before.to === after.to && before.host === after.host && before.incoming === after.incoming;
  if (!isSentAlike || packets.allowedBy !== null || packets.to.kind === "pods") return [];
  // The class around a named machine or a host is watched anyway.
  if (packets.use && (packets.use.evidence.kind === "file" || isMutual(packets.use))) return [];
  return watched.flatMap(({ ports, trial }) => {
    const outcomes = [...trial.before, ...trial.after];
    if (outcomes.some(({ verdict }) => verdict !== "delivered")) return [];
    const borders = new Set(outcomes.flatMap(listBorders));
    const transfers = outcomes.flatMap((outcome) => outcome.transfers);
    if (transfers.some(({ link }) => isStatedTunnel(link.link))) return [];
    const path = [
      ...new Set(transfers.flatMap(({ host, receiver }) => [host, receiver?.host ?? host])),
    ].flatMap((at) => hosts[at]?.id ?? []);
    const addresses = [...new Set(transfers.flatMap(({ packet }) => [packet.source, packet.destination]))];
    const isAny = ports.sample !== undefined && ports.ranges.length === 0;
    return {
      ...packets,
      family,
      borders,
      path,
      addresses,
      ports: isAny ? null : [ports],
      exchange: { ...before, port: ports.sample },
      ...(byPorts && {
        unfiltered: {
          sights: new Set(outcomes.map(describeSights)),
          byPorts: () => listWatched(sides, packets, byPorts()),
        },
      }),
    };
  });
}
