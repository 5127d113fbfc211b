import {
  type Cluster,
  DISTRIBUTIONS,
  type Fleet,
  familiesOfCluster,
  familyOfHost,
  type Host,
  mapHosts,
  type NodeMove,
  nodeIpIn,
  type Snapshot,
  serviceOfRole,
  tellOwners,
  viewOf,
  withoutPodNetwork,
  withWholeView,
} from "#model/index.js";
import { IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { Network } from "./network.js";
import { findPodEnds, sharePodRoutes } from "./pod-routes.js";
import { servicesOf } from "./services.js";

/** A value for each end of a change. */
type Ends<T> = Readonly<Record<"before" | "after", T>>;

/**
 * Prepares both ends of a change for a plan that renumbers cluster members. Such a member's node address is recorded at both ends, so
 * that only a restart can change it. If its etcd member or flannel has that address, they already force the restart. Static routes
 * to pods have the same owner at both ends.
 */
export function noteMoves(ends: Ends<Network>): Ends<Network> {
  const fleet = ends.after.fleet ?? ends.before.fleet;
  if (fleet === null) return ends;
  const noted = noteMembers(fleet, mapEnds(ends, sharePodRoutes));
  return mapEnds(noteIpv6(fleet, noted), findPodEnds(noted.before.snapshot, fleet.clusters));
}

function mapEnds(ends: Ends<Network>, map: (own: Snapshot, other: Snapshot) => Snapshot): Ends<Network> {
  const mapEnd = (own: Network, other: Network): Network => {
    const snapshot = map(own.snapshot, other.snapshot);
    return snapshot === own.snapshot ? own : { ...own, snapshot };
  };
  const [before, after] = [mapEnd(ends.before, ends.after), mapEnd(ends.after, ends.before)];
  return before === ends.before && after === ends.after ? ends : { before, after };
}

function noteMembers(fleet: Fleet, ends: Ends<Network>): Ends<Network> {
  const tell = ({ snapshot }: Network): Snapshot =>
    withConfigFiles(tellOwners(snapshot, fleet.clusters, servicesOf(fleet)), ends.after);
  const told = { before: tell(ends.before), after: tell(ends.after) };
  const noted = [
    ...withOtherUnit(fleet, told),
    ...fleet.clusters.flatMap((cluster) => noteCluster(cluster, findMoves(cluster, told, ends))),
  ];
  if (noted.length === 0) return ends;
  const note = (end: "before" | "after"): Network =>
    withHosts(
      ends[end],
      noted.map((host) => host[end]),
    );
  return { before: note("before"), after: note("after") };
}

/** Links often have several IPv6 addresses, so a member's node address is recorded even if it stays. */
function noteIpv6(fleet: Fleet, ends: Ends<Network>): Ends<Network> {
  const known = fleet.clusters.filter(({ distribution, podCidrs }) => distribution !== "other" && podCidrs);
  if (known.length === 0) return ends;
  const note = (own: Network, other: Network): Network => {
    const { hosts } = tellOwners(own.snapshot, fleet.clusters, servicesOf(fleet));
    const members = known
      .flatMap(({ servers, agents }) => [...servers, ...agents])
      .flatMap(({ host }) => hosts.get(host) ?? []);
    const noted = members.map((host) => {
      const view = viewOf(host, IPV6);
      const nodeIp = addressOf(view, statedAddress(view, own, other));
      return nodeIp && view.owners
        ? withWholeView(host, { ...view, owners: { ...view.owners, nodeIp } })
        : host;
    });
    return withHosts(own, noted);
  };
  return { before: note(ends.before, ends.after), after: note(ends.after, ends.before) };
}

function withConfigFiles(snapshot: Snapshot, { configurations }: Network): Snapshot {
  return mapHosts(snapshot, (host) => {
    const configFile = configurations.get(host.id)?.k3s?.start?.configFile?.path;
    if (host.owners === undefined || !configFile?.startsWith("/")) return host;
    return { ...host, owners: { ...host.owners, configFile } };
  });
}

/** Members with a non-standard unit or configuration file. The planner sees no files, and could not detect these from live state. */
function withOtherUnit(fleet: Fleet, told: Ends<Snapshot>): readonly Ends<Host>[] {
  return fleet.clusters.flatMap(({ servers, agents, distribution }) =>
    [...servers, ...agents].flatMap(({ host }, index) => {
      const [before, after] = [told.before.hosts.get(host), told.after.hosts.get(host)];
      const isUsual =
        before?.owners?.configFile === undefined &&
        (index < servers.length || before?.owners?.service === serviceOfRole(distribution, "agent"));
      return before === undefined || after === undefined || isUsual ? [] : [{ before, after }];
    }),
  );
}

/** Measurements of omitted addresses are omitted too. */
function withHosts(network: Network, noted: readonly Host[]): Network {
  const { snapshot, measurement } = network;
  const hosts = new Map([...snapshot.hosts, ...noted.map((host) => [host.id, host] as const)]);
  const changed = { ...network, snapshot: { ...snapshot, hosts } };
  if (measurement === undefined) return changed;
  const [had, has] = [addressesOf(snapshot.hosts), addressesOf(hosts)];
  const pairs = measurement.pairs.filter(({ to }) => has.has(to) || !had.has(to));
  return { ...changed, measurement: { ...measurement, pairs } };
}

function addressesOf(hosts: Snapshot["hosts"]): ReadonlySet<Ip> {
  return new Set([...hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
}

/** A member on both ends. */
interface Member extends Ends<Host> {
  /** null if its node address is unchanged or unknown. */
  readonly move: NodeMove | null;
}

function findMoves(cluster: Cluster, told: Ends<Snapshot>, files: Ends<Network>): readonly Member[] {
  if (cluster.distribution === "other" || !familiesOfCluster(cluster).includes(IPV4)) return [];
  return [...cluster.servers, ...cluster.agents].flatMap(({ host }) => {
    const [before, after] = [told.before.hosts.get(host), told.after.hosts.get(host)];
    if (before === undefined || after === undefined) return [];
    const oldIp = addressOf(before, statedAddress(before, files.before, files.after));
    const newIp = addressOf(after, statedAddress(after, files.after, files.before));
    const isMoved = oldIp !== null && newIp !== null && oldIp !== newIp;
    return [{ before, after, move: isMoved ? { oldIp, newIp } : null }];
  });
}

/** A snapshot directory has no files, so those of the other end are used. */
function statedAddress(host: Host, own: Network, other: Network): Ip | null {
  return nodeIpIn(
    (own.configurations.get(host.id) ?? other.configurations.get(host.id))?.k3s,
    familyOfHost(host),
  );
}

function addressOf(host: Host, stated: Ip | null): Ip | null {
  return host.addresses.some(({ ip }) => ip === stated) ? stated : nodeAddressOf(host);
}

/**
 * The members whose host value is adjusted for the plan. The pod network of RKE2 and kubeadm is omitted, because it would keep the old
 * addresses, unless the hosts' files route it.
 */
function noteCluster({ distribution, servers }: Cluster, members: readonly Member[]): readonly Member[] {
  const moved = members.filter(({ move }) => move !== null);
  if (moved.length === 0) return [];
  if (DISTRIBUTIONS[distribution].hasFlannel)
    return moved.filter((member) => !isTold(member)).map((member) => noteMember(member, null));
  const movedServers = servers.flatMap(
    ({ host }) => moved.find(({ before }) => before.id === host)?.move ?? [],
  );
  const named = DISTRIBUTIONS[distribution].storesAddresses ? movedServers : null;
  if (members.every(({ before: { owners } }) => owners?.statedPodRoutes && owners.announced === null))
    return members.map((member) => noteMember(member, named));
  return members.map(({ before, after, move }) =>
    noteMember({ before: withoutPodNetwork(before), after: withoutPodNetwork(after), move }, named),
  );
}

function isTold({ before, after, move }: Member): boolean {
  return (
    (before.etcdPeer === move?.oldIp && after.etcdPeer === move?.newIp) ||
    (before.owners?.announced?.ip === move?.oldIp && after.owners?.announced?.ip === move?.newIp)
  );
}

/** `servers` are the servers that move, if the member's files may name them. */
function noteMember(member: Member, servers: readonly NodeMove[] | null): Member {
  const { before, after, move } = member;
  if (move === null) return servers?.length ? noteFollower(member, servers) : member;
  const moves = servers === null ? {} : { moves: { own: move, servers } };
  const note = (host: Host, nodeIp: Ip): Host =>
    host.owners === undefined
      ? host
      : { ...host, owners: { ...host.owners, ...moves, ...(isTold(member) ? {} : { nodeIp }) } };
  return { before: note(before, move.oldIp), after: note(after, move.newIp), move };
}

/** A member that keeps its address needs a step too, which points it at the servers' new ones. */
function noteFollower(member: Member, servers: readonly NodeMove[]): Member {
  const ip = nodeAddressOf(member.before);
  if (ip === null) return member;
  const moves = { own: { oldIp: ip, newIp: ip }, servers };
  const note = (host: Host, serversAt: "old" | "new"): Host =>
    host.owners === undefined ? host : { ...host, owners: { ...host.owners, moves, serversAt } };
  return { ...member, before: note(member.before, "old"), after: note(member.after, "new") };
}
