import {
  type Cluster,
  familyOfHost,
  findNodeLink,
  flannelTunnelOf,
  foldOverlays,
  type Host,
  type HostId,
  isFlannelLink,
  type Link,
  memoized,
  type OverlayTable,
  type OwnedPart,
  ownedPart,
  type Snapshot,
  tellOwners,
  viewOf,
  withOwnedPart,
  withView,
} from "#model/index.js";
import { IPV6, samePrefix } from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { takeLinks } from "./parts/take-links.js";

/** The two ends of a change. */
export interface SnapshotEnds {
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/**
 * Annotates both networks with the flannel backend of each cluster member, if the cluster can change it node by node. The target is the
 * state after restarts, not after a boot. Returns the input if no cluster can, or if it is already annotated.
 */
export function noteBackends(ends: SnapshotEnds, clusters: readonly Cluster[]): SnapshotEnds {
  const [before, after] = [ends.before, ends.after].map((end) => tellOwners(foldOverlays(end), clusters));
  if (before === undefined || after === undefined) return ends;
  const noted = clusters.flatMap((cluster) => noteCluster(cluster, { before, after }));
  return noted.length === 0 ? ends : withPairs({ before, after }, noted);
}

/** The network with some host states replaced. */
export function withHosts(snapshot: Snapshot, hosts: readonly Host[]): Snapshot {
  return {
    ...snapshot,
    hosts: new Map([...snapshot.hosts, ...hosts.map((host) => [host.id, host] as const)]),
  };
}

/** A host at both ends of a change. */
export type Pair = readonly [Host, Host];

/** Both networks with some host states replaced; the same networks if there are none. */
export function withPairs({ before, after }: SnapshotEnds, pairs: readonly Pair[]): SnapshotEnds {
  if (pairs.length === 0) return { before, after };
  const [old, next] = [pairs.map(([host]) => host), pairs.map(([, host]) => host)];
  return { before: withHosts(before, old), after: withHosts(after, next) };
}

function noteCluster(cluster: Cluster, { before, after }: SnapshotEnds): readonly Pair[] {
  const { servers, agents } = cluster;
  const pairs = [...servers, ...agents].flatMap(({ host }): readonly Pair[] => {
    const [old, next] = [before.hosts.get(host), after.hosts.get(host)];
    return old === undefined || next === undefined ? [] : [[old, next]];
  });
  // A server without etcd compares its backend with another server's at each start, and exits on a mismatch; k3s,
  // pkg/cluster/bootstrap.go.
  const members = findEtcdMembers(cluster, before).length;
  const comparesBackends = cluster.flannelPods === undefined && members > 0 && members < servers.length;
  if (comparesBackends || !pairs.flatMap(inEachFamily).every(canChangeBackend)) return [];
  const isServer = new Set<HostId>(servers.map(({ host }) => host));
  return pairs.map(([old, next]) => [
    note(old, !isServer.has(old.id)),
    note(afterRestart(takeLinks(growPods(old, next), next), next), !isServer.has(old.id)),
  ]);
}

/** A larger MTU and new interfaces come before the backend, so flannel has followed them by then. */
function growPods(old: Host, next: Host): Host {
  const growth = (findNodeLink(next)?.mtu ?? 0) - (findNodeLink(old)?.mtu ?? 0);
  const grow = (link: Link): Link => (isFlannelLink(link.name) ? { ...link, mtu: link.mtu + growth } : link);
  return growth === 0 ? old : { ...old, links: old.links.map(grow) };
}

/** IPv6 has no table if the nodes' addresses are unknown, or were not read. */
function inEachFamily([old, next]: Pair): readonly Pair[] {
  const views = old.ipv6?.overlay === undefined ? [old] : nodeViewsOf(old);
  return views.map((view) => [view, viewOf(next, familyOfHost(view))]);
}

function afterRestart(old: Host, next: Host): Host {
  const tunnels = [old.overlay?.link, old.ipv6?.overlay?.link ?? flannelTunnelOf(IPV6)];
  const keep = (was: Host, is: Host): Host =>
    withOwnedPart(is, withLeftOver(ownedPart(is), ownedPart(was), tunnels));
  const kept = keep(old, next);
  return old.owners?.ipv6 ? withView(kept, keep(viewOf(old, IPV6), viewOf(next, IPV6))) : kept;
}

/** A smaller MTU needs all pods stopped anyway. Anything else that changes can be a part of its own, before or after the backend. */
function canChangeBackend([old, next]: Pair): boolean {
  const [from, to, at] = [old.overlay, next.overlay, old.owners?.announced];
  if (from === undefined || to === undefined || !at || old.owners?.settings !== undefined) return false;
  return (
    from.table.backend !== to.table.backend &&
    from.apart.length + to.apart.length === 0 &&
    (findNodeLink(old)?.mtu ?? 0) <= (findNodeLink(next)?.mtu ?? 0) &&
    haveSameNodes(from.table)(to.table)
  );
}

const haveSameNodes = memoized((one: OverlayTable) =>
  memoized(
    (other: OverlayTable): boolean =>
      one.nodes.length === other.nodes.length &&
      one.nodes.every(({ host, subnet }, index) => {
        const twin = other.nodes[index];
        return twin?.host === host && samePrefix(twin.subnet, subnet);
      }),
  ),
);

/** No restart removes `flannel.1`, and the bridge plug-in leaves `cni0` at its MTU (plugins/main/bridge, ensureBridge). */
function withLeftOver(
  desired: OwnedPart,
  held: OwnedPart,
  tunnels: readonly (string | undefined)[],
): OwnedPart {
  const isIn = ({ links }: OwnedPart, name: string | null): boolean => links.some((one) => one.name === name);
  const left = held.links.filter(({ name }) => tunnels.includes(name) && !isIn(desired, name));
  const isLeft = ({ link }: { readonly link: string | null }): boolean =>
    left.some(({ name }) => name === link);
  const mtuOf = (name: string): number | undefined => held.links.find((link) => link.name === name)?.mtu;
  return {
    ...desired,
    links: [...left, ...desired.links.map((link) => ({ ...link, mtu: mtuOf(link.name) ?? link.mtu }))],
    addresses: [...held.addresses.filter(isLeft), ...desired.addresses],
    routes: [...held.routes.filter(isLeft), ...desired.routes],
  };
}

function note(host: Host, isAgent: boolean): Host {
  const { owners, overlay = host.ipv6?.overlay } = host;
  if (owners === undefined || overlay === undefined) return host;
  const { backend } = overlay.table;
  return { ...host, owners: { ...owners, settings: { kind: "backend", backend, isAgent } } };
}
