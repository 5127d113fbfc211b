import {
  distinctBy,
  type Fleet,
  groupBy,
  type Host,
  type HostId,
  holdsIp,
  isContainerNetworkLink,
  networksOf,
  type ServicePort,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import {
  compareIps,
  contains,
  FAMILIES,
  familyOf,
  formatIp,
  type Ip,
  isPrivateIp,
  parseIp,
} from "#model/ip/index.js";
import { clusterPortsOn } from "#model/nodes/index.js";
import { type AddressPool, isInRange } from "#model/pools/index.js";
import { isUnforgivingPort } from "#model/probes/index.js";
import { hostsOfQuorum, type Quorum } from "#model/quorum/index.js";
import {
  type DownHost,
  type Gap,
  type GuardedStep,
  listGivenUp,
  MAX_PEERS_IN_USE,
  type PeerInUse,
} from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import type { Use } from "#plan/uses/index.js";

/** What decides whether a peer has to answer throughout a run. */
export interface PeerScene {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly uses: readonly Use[];
  readonly fleet: Pick<Fleet, "clusters" | "invariants"> | null;
  readonly stopsNodes: boolean;
  readonly guarded: readonly GuardedStep[];
  readonly gaps: readonly Pick<Gap, "kind" | "cause" | "addresses" | "seconds">[];
  readonly down: readonly Pick<DownHost, "addresses">[];
  readonly quorums?: readonly Quorum[] | undefined;
  /** What else is known of the current network. */
  readonly start: {
    readonly balancers?: { readonly pools: readonly Pick<AddressPool, "ranges">[] };
  };
}

/** Connections that a host itself has opened to one port. */
interface Dialled {
  readonly host: HostId;
  readonly server: Ip;
  readonly port: ServicePort;
  readonly count: number;
}

/** The peers that the gates connect to, by host: private TCP ports that the host itself had dialled, and that the plan leaves in place. */
export function choosePeersInUse(scene: PeerScene): readonly PeerInUse[] {
  const dialled = groupBy(scene.uses.flatMap(asDialled), ({ host }) => host);
  if (dialled.size === 0) return [];
  const hosts = [...scene.before.hosts.values()];
  const owners = new Map(hosts.flatMap((host) => addressesOf(host).map((ip) => [ip, host] as const)));
  const ending = findEnding(scene);
  const nodes = new Set(listNodes(scene));
  const findStated = readInvariants(scene.fleet?.invariants ?? [], scene.before);
  // The cluster's ports have probes and health checks that know when a node restarts.
  const isOfCluster = ({ server, port }: Dialled): boolean => {
    const owner = owners.get(server);
    return (
      owner !== undefined &&
      nodes.has(owner.id) &&
      clusterPortsOn(owner).some(({ number }) => number === port.number)
    );
  };
  return hosts.flatMap((host) => {
    const lasting = (dialled.get(host.id) ?? [])
      .filter((each) => mayConnect(each) && !ending.has(each.server) && !isOfCluster(each))
      .filter(({ server }) => !isWorkload(server, host, scene))
      .filter(({ server }) => !mayStop(findStated(host.id, formatIp(server))));
    return rank(lasting, owners)
      .slice(0, MAX_PEERS_IN_USE)
      .map(({ server, port }) => ({ host: host.id, address: formatIp(server), port: port.number }));
  });
}

function asDialled(use: Use): readonly Dialled[] {
  if (use.kind !== "flow" || use.evidence.kind !== "connection" || use.evidence.direction !== "out")
    return [];
  const { host, to, port, evidence, wayIn } = use;
  return host !== null && wayIn === undefined && port && to.kind === "address"
    ? [{ host, server: to.ip, port, count: evidence.count }]
    : [];
}

function addressesOf(host: Host): readonly Ip[] {
  return FAMILIES.flatMap((family) => viewOf(host, family).addresses.map(({ ip }) => ip));
}

/** The addresses that the plan removes, or whose services it stops or does without. */
function findEnding(scene: PeerScene): ReadonlySet<Ip> {
  const { before, after, guarded, gaps, down, quorums = [] } = scene;
  const stopped = new Set([
    ...(scene.stopsNodes ? listNodes(scene) : []),
    ...quorums.filter(({ movesIn }) => movesIn !== undefined).flatMap(hostsOfQuorum),
  ]);
  const ofHosts = [...before.hosts.values()].flatMap((host) => {
    const next = stopped.has(host.id) ? undefined : after.hosts.get(host.id);
    return addressesOf(host).filter((ip) => next === undefined || !holdsIp(next, ip));
  });
  const declared = [
    ...guarded.flatMap(listRemoved),
    ...listGivenUp({ gaps }),
    ...down.flatMap(({ addresses }) => addresses),
  ];
  return new Set([...ofHosts, ...declared.flatMap((text) => parseIp(text) ?? [])]);
}

function listNodes({ fleet }: PeerScene): readonly HostId[] {
  return (fleet?.clusters ?? []).flatMap(({ servers, agents }) =>
    [...servers, ...agents].map(({ host }) => host),
  );
}

/** An address that only gets a new prefix length stays. */
function listRemoved({ addresses }: GuardedStep): readonly string[] {
  const bare = (cidrs: readonly string[] = []): readonly string[] =>
    cidrs.map((cidr) => cidr.replace(/\/.*/, ""));
  return bare(addresses?.removed).filter((address) => !bare(addresses?.added).includes(address));
}

function mayConnect({ server, port }: Dialled): boolean {
  return port.protocol === "tcp" && isPrivateIp(server) && !isUnforgivingPort(port.number);
}

/** Pods, containers and Services come and go. The probes of workloads look them up at each gate. */
function isWorkload(ip: Ip, client: Host, { fleet, start }: PeerScene): boolean {
  const pools = start.balancers?.pools ?? [];
  const networks = [
    ...(fleet?.clusters ?? []).flatMap((each) => [
      ...networksOf(each, "podCidr"),
      ...networksOf(each, "serviceCidr"),
    ]),
    ...viewOf(client, familyOf(ip)).routes.flatMap(({ link, destination }) =>
      link !== null && isContainerNetworkLink(link) ? destination : [],
    ),
  ];
  return (
    networks.some((network) => contains(network, ip)) ||
    pools.some(({ ranges }) => ranges.some((range) => isInRange(range, ip)))
  );
}

/** One port of each machine comes before any second one. Machines outside the fleet come first, since no other probe reaches them. */
function rank(connections: readonly Dialled[], owners: ReadonlyMap<Ip, Host>): readonly Dialled[] {
  const sorted = connections.toSorted(
    (a, b) =>
      Number(owners.has(a.server)) - Number(owners.has(b.server)) ||
      b.count - a.count ||
      a.port.number - b.port.number ||
      compareIps(a.server, b.server),
  );
  const firsts = distinctBy(sorted, ({ server }) => formatIp(server));
  return distinctBy([...firsts, ...sorted], ({ server, port }) => `${formatIp(server)} ${port.number}`);
}
