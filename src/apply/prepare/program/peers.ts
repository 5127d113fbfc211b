import {
  cached,
  fixedAddresses,
  groupBy,
  grouped,
  type Host,
  type HostId,
  hostId,
  type Invariant,
  isDefaultRoute,
  isDevice,
  networkOf,
  type Route,
} from "#model/index.js";
import { contains, formatPrefix, hostPrefix, type Prefix } from "#model/ip/index.js";
import { hostsOfQuorum } from "#model/quorum/index.js";
import { invariantsOf } from "#plan/file/index.js";
import { isWiringHost } from "#plan/search/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Up to this many hosts, all pairs are measured at every gate. */
export const SMALL_FLEET = 16;

/** The hosts that each host exchanges probes with, itself included. */
export type GatePeers = ReadonlyMap<HostId, ReadonlySet<HostId>>;

type Planned = Pick<ReadyPlan, "plan" | "states">;
type Hosts = readonly HostId[];

/** Each of the first hosts is a peer of each of the second. */
type Join = readonly [Hosts, Hosts];

/** Each host's different states in a run. */
type Stages = ReadonlyMap<HostId, readonly Host[]>;

/**
 * Chooses who probes whom, always in both directions. In a large fleet a host has its two neighbours in each network, two hosts of each
 * class, and every host that it depends on or that an invariant names with it. The pairs thus grow like the hosts, and the same plan always
 * gives the same ones. `unplanned` has the networks that a host is in besides those of the plan's states.
 */
export function choosePeers(
  ready: Planned,
  { allPairs }: { readonly allPairs?: true },
  unplanned: (host: HostId) => readonly string[] = () => [],
): GatePeers {
  const all = new Set(ready.states.flatMap(({ hosts }) => [...hosts.values()]));
  const stages = groupBy(
    [...all].filter(({ id }) => !isWiringHost(id)),
    ({ id }) => id,
  );
  const hosts = [...stages.keys()];
  const everyone = new Set(hosts);
  if (allPairs || hosts.length <= SMALL_FLEET) return new Map(hosts.map((host) => [host, everyone]));
  const networks = listNetworks(ready, stages, unplanned);
  const ownersIn = indexOwners(stages);
  const joins = [
    ...[hosts, ...networks].flatMap((ring) => ring.map((host, at): Join => [[host], pick(ring, at + 1)])),
    ...joinClasses(classify(ready, stages, networks)),
    ...joinClusters(ready, hosts),
    ...[...stages].map(([host, own], at): Join => [[host], findRouted(own, at, ownersIn)]),
    ...invariantsOf(ready.plan).flatMap((invariant) => joinStated(invariant, hosts, ownersIn)),
  ];
  const peers = new Map(hosts.map((host) => [host, new Set([host])]));
  for (const [some, others] of joins) {
    for (const one of some.filter((host) => everyone.has(host))) {
      for (const other of others.filter((host) => everyone.has(host))) {
        peers.get(one)?.add(other);
        peers.get(other)?.add(one);
      }
    }
  }
  return peers;
}

function pick<T>(ring: readonly T[], ...places: readonly number[]): readonly T[] {
  return places.map((place) => ring[place % ring.length]).filter((each) => each !== undefined);
}

/** Hosts that are listed together tend to share a rack and a phase, so the second is half the list away. */
function pickTwo(ring: Hosts, place: number): Hosts {
  return pick(ring, place + 1, place + Math.floor(ring.length / 2) + Number(ring.length < 4));
}

/** The members of each subnet and segment that has several. */
function listNetworks(
  { states }: Planned,
  stages: Stages,
  unplanned: (host: HostId) => readonly string[],
): readonly Hosts[] {
  const members = new Map<string, Set<HostId>>();
  const add = (network: string, host: HostId) => cached(members, network, () => new Set()).add(host);
  for (const [host, own] of stages) {
    const subnets = own.flatMap(fixedAddresses).map((address) => formatPrefix(networkOf(address)));
    for (const subnet of [...subnets, ...unplanned(host)]) add(subnet, host);
  }
  for (const { id, ports } of states[0].segments)
    for (const { host } of ports.filter((port) => stages.has(port.host))) add(id, host);
  return [...members.values()].filter(({ size }) => size > 1).map((hosts) => [...hosts]);
}

type OwnersIn = (network: Prefix) => Hosts;

/** An address that many hosts have, as on Docker's bridge, names none of them. */
function indexOwners(stages: Stages): OwnersIn {
  const held = [...stages].flatMap(([host, own]) =>
    [...new Set(own.flatMap(fixedAddresses).map(({ ip }) => ip))].map((ip) => ({ host, ip })),
  );
  const named = [...groupBy(held, ({ ip }) => ip).values()]
    .filter(({ length }) => length <= SMALL_FLEET)
    .flat();
  const found = new Map<string, Hosts>();
  return (network) =>
    cached(found, formatPrefix(network), () => [
      ...new Set(named.filter(({ ip }) => contains(network, ip)).map(({ host }) => host)),
    ]);
}

/** Coarser than the classes of the proof, in which one firewall rule can set every host apart. */
function classify({ plan }: Planned, stages: Stages, networks: readonly Hosts[]): readonly Hosts[] {
  const changed = plan.phases.flatMap(({ steps }) => steps.map(({ host }) => host));
  const groups = [changed, ...networks, ...plan.clusters.flatMap(({ servers, agents }) => [servers, agents])];
  const groupsOf = new Map<string, Set<number>>();
  for (const [index, group] of groups.entries())
    for (const host of group) cached(groupsOf, host, () => new Set()).add(index);
  const classOf = (host: HostId): string => {
    const own = stages.get(host) ?? [];
    const gateways = new Set(
      own
        .flatMap(routesOf)
        .filter(isDefaultRoute)
        .map(({ gateway }) => gateway),
    );
    return `${[...(groupsOf.get(host) ?? [])]} ${[...gateways]} ${own.some(isDevice)}`;
  };
  return [...groupBy(stages.keys(), classOf).values()];
}

/** If there are more other classes, the hosts of a class share them out. */
const CLASSES_PER_HOST = 6;

function joinClasses(classes: readonly Hosts[]): readonly Join[] {
  const others = classes.length - 1;
  const turns = Array.from({ length: Math.min(others, CLASSES_PER_HOST) }, (_, turn) => turn);
  return classes.flatMap((own, index) =>
    own.map((host, at): Join => {
      const places = turns.map((turn) => index + 1 + ((at * turns.length + turn) % others));
      return [[host], [own, ...pick(classes, ...places)].flatMap((ring) => pickTwo(ring, at))];
    }),
  );
}

function joinClusters({ plan }: Planned, hosts: Hosts): readonly Join[] {
  return [
    [plan.operator ? [hostId(plan.operator)] : [], hosts],
    ...plan.clusters.map(
      ({ servers, agents }): Join => [servers.map(hostId), [...servers, ...agents].map(hostId)],
    ),
    ...(plan.quorums ?? []).map((quorum): Join => {
      const ends = quorum.links.flatMap((link) => link.ends.flatMap(({ host }) => host ?? []));
      const members = [...new Set([...hostsOfQuorum(quorum), ...ends])];
      return [members, members];
    }),
  ];
}

/**
 * A host's gateways, and two hosts behind each route that comes, goes or changes. In a mesh, every host is a gateway of every other, so
 * only default routes and changed ones count.
 */
function findRouted(own: readonly Host[], place: number, ownersIn: OwnersIn): Hosts {
  const keyOf = ({ table, type, destination, gateway, link, metric, preferredSource }: Route): string =>
    [table, type, formatPrefix(destination), gateway, link, metric, preferredSource].join();
  const routes = own.flatMap(routesOf);
  const isMesh = new Set(routes.map(({ gateway }) => gateway)).size > SMALL_FLEET;
  return grouped(routes, keyOf).flatMap((same) => {
    const [{ gateway, destination }] = same;
    const isChanged = same.length < own.length;
    if (isMesh && !isChanged && destination.length > 0) return [];
    return [
      ...(gateway === null ? [] : ownersIn(hostPrefix(gateway))),
      ...(isChanged && destination.length > 0 ? pickTwo(ownersIn(destination), place) : []),
    ];
  });
}

/** Without those to pods, for which every node is a gateway, and those that come with addresses. */
function routesOf({ routes, ipv6, owners }: Host): readonly Route[] {
  const pods = [owners, owners?.ipv6].flatMap((each) => each?.podNetworks ?? []);
  return [...routes, ...(ipv6?.routes ?? [])].filter(
    ({ protocol, destination: { address, length } }) =>
      protocol !== "kernel" &&
      !pods.some((network) => length >= network.length && contains(network, address)),
  );
}

/** An invariant that covers more pairs is about whole networks, which no gate could measure in time. */
const MOST_STATED_PAIRS = 20_000;

function joinStated({ from, to, expect }: Invariant, hosts: Hosts, ownersIn: OwnersIn): readonly Join[] {
  if (expect === "free" || (from.kind === "any" && to.kind === "any")) return [];
  const [senders = [], targets = []] = [from, to].map((end): Hosts => {
    if (end.kind === "any") return hosts;
    if (end.kind === "prefix") return ownersIn(end.prefix);
    return [end.kind === "host" ? end.host : end.of];
  });
  if (senders.length * targets.length <= MOST_STATED_PAIRS) return [[senders, targets]];
  return senders.map((host, at) => [[host], pickTwo(targets, at)]);
}
