import {
  DISTRIBUTIONS,
  findNodeLink,
  type Host,
  type HostId,
  hostId,
  isFlannelLink,
  isOfIpv4,
  isSameValue,
  type LinkName,
  linkOf,
  type NodeProgram,
  roleOf,
  tellOwners,
  viewOf,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat, GuardedStep } from "#plan/file/index.js";
import { about, planIntent, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { backendOf, changeBetween, type Network, nodeAddressesIn } from "#simulate/boot/index.js";
import type { Obstacle } from "./refusals.js";

/**
 * The program to restart if a node's address may change, or the name or MTU of its interface; otherwise null. k3s and flannel read these
 * only when they start.
 */
export function findNodeRestart(id: HostId, before: Network, after: Network): NodeProgram | null {
  if (before === after) return null;
  const distribution = after.fleet?.clusters.find((cluster) => roleOf(cluster, id) !== null)?.distribution;
  const { program } = DISTRIBUTIONS[distribution ?? "other"];
  if (program === null) return null;
  const describe = (network: Network): string => {
    const host = network.snapshot.hosts.get(id);
    const places = nodeAddressesIn(network, id).map((ip) => {
      const link = host && viewOf(host, familyOf(ip)).addresses.find((address) => address.ip === ip)?.link;
      return `${ip} ${link} ${host && link && linkOf(host, link)?.mtu}`;
    });
    return places.join();
  };
  const countLeases = ({ configurations }: Network): number =>
    configurations.get(id)?.dynamicLinks.filter(isOfIpv4).length ?? 0;
  return describe(before) !== describe(after) || countLeases(after) > countLeases(before) ? program : null;
}

/** The nodes on which guarded steps change what flannel's pod has read at its start. Only proved phases restart it. */
export function findStaleFlannels(proved: Network, after: Network): readonly Caveat[] {
  const clusters = after.fleet?.clusters.filter(({ flannelPods }) => flannelPods !== undefined) ?? [];
  if (clusters.length === 0 || proved === after) return [];
  const [old, next] = [proved, after].map(({ snapshot }) => tellOwners(snapshot, clusters).hosts);
  const describe = (host: Host | undefined): unknown =>
    host && [host.owners?.announced, findNodeLink(host)?.mtu];
  const stale = clusters
    .flatMap(({ servers, agents }) => [...servers, ...agents])
    .flatMap(({ host }) => (isSameValue(describe(old?.get(host)), describe(next?.get(host))) ? [] : host));
  if (stale.length === 0) return [];
  const message = `flannel on ${fewQuoted(stale)} keeps its old interface, address and MTU, because no guarded step restarts it. Delete its pod there after the run, and again after a rollback, which may remove its tunnel.`;
  return [{ kind: "restart", message }];
}

/** A tunnel is deleted with the interface below it, which wg-quick does for each restart. flannel does not restore all of it. */
export function refuseRemovedTunnels(steps: readonly GuardedStep[], before: Network): RefusedOutcome | null {
  const hosts = steps.flatMap(({ host, files, activations }) => {
    if (!activations.some(({ variant }) => variant === "wg-restart")) return [];
    const below = listTunnelParents(hostId(host), before);
    return below.some((name) => files.some(({ at }) => at.endsWith(`/wireguard/${name}.conf`))) ? host : [];
  });
  const why = `wg-quick would restart its interface on ${fewQuoted(hosts)} for the new addresses, routes or hooks. flannel's tunnel goes with it, also in a rollback, and the pods there are cut off until you restart flannel.`;
  return hosts.length === 0 ? null : about(hosts, refused(why));
}

/** The interfaces below flannel's tunnels. Config files do not give a host those of wg-quick, so there only k3s's settings tell. */
function listTunnelParents(id: HostId, { snapshot, configurations, fleet }: Network): readonly LinkName[] {
  const seen = (snapshot.hosts.get(id)?.links ?? []).flatMap(({ name, type }) =>
    isFlannelLink(name) && type.kind === "vxlan" ? (type.lower ?? []) : [],
  );
  const cluster = fleet?.clusters.find((each) => roleOf(each, id) !== null);
  if (seen.length > 0 || cluster === undefined || backendOf({ cluster, configurations }) !== "vxlan")
    return seen;
  return [configurations.get(id)?.k3s?.flannelLink ?? []].flat();
}

/** Names a change to a cluster that takes more than new files and a restart on one host at a time; otherwise null. */
export function refuseClusterChange(before: Network, after: Network): Obstacle | null {
  const hint = "Plan that as a change of its own, so that it can be proved.";
  for (const cluster of before === after ? [] : planIntent(changeBetween(before, after)).clusters) {
    const [was, is] = [before, after].map(({ configurations, fleet }) => {
      const ofPods = fleet?.clusters.find(({ name, flannelPods }) => name === cluster.name && flannelPods);
      return backendOf({ cluster: ofPods ?? cluster, configurations });
    });
    if (was !== is)
      return {
        message: `A new flannel backend needs all nodes of \`${cluster.name}\` restarted in a proved order.`,
        hint,
      };
    const members = findEtcdMembers(cluster, before.snapshot);
    // A single server uses SQLite, unless its files say otherwise.
    const movesAt = (index: number) => (host: HostId) => {
      const [old = null, young = null] = [before, after].map((end) => nodeAddressesIn(end, host)[index]);
      return old !== null && young !== null && old !== young;
    };
    const moved = (members.length > 1 || cluster.etcd !== undefined ? members : []).find(movesAt(0));
    if (moved !== undefined)
      return {
        message: `\`${moved}\` gets a new address, which etcd must learn before the host uses it.`,
        hint,
      };
    // Since Kubernetes 1.37, kube-proxy exits once the Node has another address in either family (pkg/proxy/node.go), and k3s with it.
    const { embedsControlPlane } = DISTRIBUTIONS[cluster.distribution];
    const exiting = (embedsControlPlane && members.length > 1 ? members : []).find(movesAt(1));
    if (exiting !== undefined)
      return {
        message: `\`${exiting}\` gets a new second address. k3s may exit when its Node shows that, and no guarded step waits for it before the next server restarts.`,
        hint,
      };
  }
  return null;
}
