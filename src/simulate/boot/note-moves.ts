import {
  type Cluster,
  componentOf,
  configuredAddresses,
  DISTRIBUTIONS,
  type Fleet,
  factsOfService,
  familiesOfCluster,
  familyOfHost,
  type Host,
  type HostOwners,
  mapHosts,
  type NodeMove,
  nodeIpIn,
  type Snapshot,
  serviceOfRole,
  tellOwners,
  viewOf,
  withWholeView,
} from "#model/index.js";
import { IPV6, type Ip, isIPv6 } from "#model/ip/index.js";
import { nodeAddressesOf, nodeAddressOf, nodeViewsOf, setupOf } from "#model/nodes/index.js";
import { withoutTargets } from "#model/probes/index.js";
import { followKubelet, noteKubelet } from "./kubelet-addresses.js";
import type { Network } from "./network.js";
import { isResized, omitPodNetwork } from "./omit-pod-network.js";
import { backendOf } from "./overlay.js";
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
  const noted = noteMembers(fleet, noteKubelets(fleet, noteIpv6(fleet, mapEnds(ends, sharePodRoutes))));
  return mapEnds(noted, findPodEnds(noted.before.snapshot, fleet.clusters));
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
    withConfigFiles(
      tellOwners(snapshot, fleet.clusters, servicesOf(fleet, ends.before.configurations)),
      ends.after,
    );
  const told = { before: tell(ends.before), after: tell(ends.after) };
  const noted = [
    ...withOtherUnit(fleet, told),
    ...fleet.clusters.flatMap((cluster) => noteCluster(cluster, findMoves(cluster, told, ends), ends)),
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
    const { hosts } = tellOwners(own.snapshot, fleet.clusters, servicesOf(fleet, ends.before.configurations));
    const members = known
      .flatMap(({ servers, agents }) => [...servers, ...agents])
      .flatMap(({ host }) => hosts.get(host) ?? []);
    const noted = members.map((host) => {
      const view = viewOf(host, IPV6);
      const live = ends.before.snapshot.hosts.get(host.id);
      const given = componentOf(live, "kubelet")?.nodeIpv6;
      const stated = statedAddress(view, own, other) ?? followKubelet(given, live?.ipv6?.addresses, view);
      const nodeIp = addressOf(view, stated);
      if (!nodeIp || !view.owners) return host;
      const whole = withWholeView(host, { ...view, owners: { ...view.owners, nodeIp } });
      // The same edit of kubeadm's files moves a kubelet and an etcd member that share an address.
      const isShared = given !== undefined && live?.etcdPeer === given;
      return isShared && factsOfService(host.owners?.service).storesAddresses
        ? { ...whole, etcdPeer: nodeIp }
        : whole;
    });
    return withHosts(own, noted);
  };
  return { before: note(ends.before, ends.after), after: note(ends.after, ends.before) };
}

/** Records the addresses of kubelets and etcd members, where they are not those that the model would take for granted. */
function noteKubelets(fleet: Fleet, ends: Ends<Network>): Ends<Network> {
  const clusters = fleet.clusters.filter(
    ({ distribution, flannelPods }) => DISTRIBUTIONS[distribution].storesAddresses || flannelPods,
  );
  if (clusters.length === 0) return ends;
  const told = mapEnds(ends, (snapshot) =>
    tellOwners(snapshot, fleet.clusters, servicesOf(fleet, ends.before.configurations)),
  );
  const noted = clusters.flatMap((cluster) =>
    [...cluster.servers, ...cluster.agents].flatMap(({ host }) => {
      const [before, after] = [told.before.snapshot.hosts.get(host), told.after.snapshot.hosts.get(host)];
      return (before && after && noteKubelet(cluster, { before, after })) ?? [];
    }),
  );
  const note = (end: "before" | "after"): Network =>
    withHosts(
      ends[end],
      noted.map((host) => host[end]),
    );
  return noted.length === 0 ? ends : { before: note("before"), after: note("after") };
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
      const service = before?.owners?.service;
      const hasUsualUnit =
        index < servers.length
          ? !service?.startsWith("k3s-")
          : service === serviceOfRole(distribution, "agent");
      const isUsual = before?.owners?.configFile === undefined && hasUsualUnit;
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
  return { ...changed, measurement: withoutTargets(measurement, (to) => had.has(to) && !has.has(to)) };
}

function addressesOf(hosts: Snapshot["hosts"]): ReadonlySet<Ip> {
  return new Set([...hosts.values()].flatMap(configuredAddresses).map(({ ip }) => ip));
}

/** A member on both ends. */
interface Member extends Ends<Host> {
  /** In each family of its cluster, the primary one first; null if its node address is unchanged or unknown. */
  readonly moves: readonly (NodeMove | null)[];
}

function findMoves(cluster: Cluster, told: Ends<Snapshot>, files: Ends<Network>): readonly Member[] {
  if (cluster.distribution === "other") return [];
  return [...cluster.servers, ...cluster.agents].flatMap(({ host }) => {
    const [before, after] = [told.before.hosts.get(host), told.after.hosts.get(host)];
    if (before === undefined || after === undefined) return [];
    const moves = familiesOfCluster(cluster).map((family) => {
      const [old, next] = [viewOf(before, family), viewOf(after, family)];
      const oldIp = addressOf(old, statedAddress(old, files.before, files.after));
      const newIp = addressOf(next, statedAddress(next, files.after, files.before));
      return oldIp !== null && newIp !== null && oldIp !== newIp ? { oldIp, newIp } : null;
    });
    return { before, after, moves };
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
 * The members whose host value is adjusted for the plan. The pod network is omitted, because it would keep the old addresses or MTUs,
 * unless it is flannel's or the hosts' files route it.
 */
function noteCluster(cluster: Cluster, members: readonly Member[], ends: Ends<Network>): readonly Member[] {
  const { distribution, servers, flannelPods } = cluster;
  const { hasFlannel, storesAddresses } = DISTRIBUTIONS[distribution];
  const isStated = ({ before }: Member): boolean =>
    nodeViewsOf(before).some(({ owners }) => owners?.statedPodRoutes);
  const runsOtherCni =
    [ends.before, ends.after].every(
      ({ configurations }) => backendOf({ cluster, configurations }) === "none",
    ) && members.some(({ before }) => setupOf(before) !== undefined);
  if (hasFlannel && !runsOtherCni) return members.flatMap((member) => noteIpv4(member) ?? []);
  if (members.every(({ moves }) => moves.every((move) => move === null)))
    return isResized(members) && !members.some(isStated) ? omitPodNetwork(members) : [];
  const movedServers = servers.flatMap(
    ({ host }) => members.find(({ before }) => before.id === host)?.moves[0] ?? [],
  );
  const isRouted = members.every(
    (member) =>
      isStated(member) && nodeViewsOf(member.before).every(({ owners }) => owners?.announced === null),
  );
  return (isRouted || flannelPods ? members : omitPodNetwork(members))
    .map((member) => noteIpv4(member) ?? member)
    .map((member) => (storesAddresses ? noteStored(member, movedServers) : member));
}

/** null unless its IPv4 address moves, and neither etcd nor the flannel in its unit has it. */
function noteIpv4(member: Member): Member | null {
  const { before, after, moves } = member;
  const move = moves.find((each) => each && !isIPv6(each.oldIp));
  if (!move) return null;
  const announces = ({ owners }: Host, ip: Ip): boolean =>
    !owners?.flannelPod && owners?.announced?.ip === ip;
  const isTold =
    (before.etcdPeer === move.oldIp && after.etcdPeer === move.newIp) ||
    (announces(before, move.oldIp) && announces(after, move.newIp));
  return isTold ? null : withOwners(member, { nodeIp: move.oldIp }, { nodeIp: move.newIp });
}

/** The addresses that a member's files may name. One that keeps its own needs a step too, which points it at the servers' new ones. */
function noteStored(member: Member, servers: readonly NodeMove[]): Member {
  const [own, second] = member.moves;
  const [ip] = nodeAddressesOf(member.before);
  if (ip === undefined || (!own && !second && servers.length === 0)) return member;
  const moves = { own: own ?? { oldIp: ip, newIp: ip }, ...(second && { second }), servers };
  return own || second
    ? withOwners(member, { moves }, { moves })
    : withOwners(member, { moves, serversAt: "old" }, { moves, serversAt: "new" });
}

function withOwners(member: Member, before: Partial<HostOwners>, after: Partial<HostOwners>): Member {
  const note = (host: Host, more: Partial<HostOwners>): Host =>
    host.owners === undefined ? host : { ...host, owners: { ...host.owners, ...more } };
  return { ...member, before: note(member.before, before), after: note(member.after, after) };
}
