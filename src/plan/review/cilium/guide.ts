import { type Cluster, DISTRIBUTIONS, type FlannelBackend } from "#model/index.js";
import { formatPrefix, ipv4, overlaps, type Prefix, prefix } from "#model/ip/index.js";
import { clusterNetwork } from "#plan/planner/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import type { Network } from "#simulate/boot/index.js";
import { ciliumGuide, type Guide } from "./guide-steps.js";

/**
 * Manual steps for the first cluster whose k3s turns flannel off, in the order of Cilium's migration guide; otherwise null. None of
 * them is proved.
 */
export function guideToCilium(before: Network, after: Network): Guide | null {
  const cluster = (after.fleet ?? before.fleet)?.clusters.find(
    (each) =>
      DISTRIBUTIONS[each.distribution].hasFlannel &&
      backendOf(before, each) !== "none" &&
      backendOf(after, each) === "none",
  );
  if (cluster === undefined) return null;
  const free = findFreeNetwork(before);
  return ciliumGuide({
    cluster: cluster.name,
    servers: cluster.servers.map(({ host }) => host),
    agents: cluster.agents.map(({ host }) => host),
    etcdMembers: findEtcdMembers(cluster, before.snapshot).length,
    oldNetwork: formatPrefix(clusterNetwork(before, cluster, "podCidr")),
    newNetwork: free === null ? null : formatPrefix(free),
  });
}

function backendOf({ configurations, fleet }: Network, { name, servers, backend }: Cluster): FlannelBackend {
  const [stated] = servers.flatMap(({ host }) => configurations.get(host)?.k3s?.flannelBackend ?? []);
  return stated ?? fleet?.clusters.find((each) => each.name === name)?.backend ?? backend;
}

/** A private /16 that no cluster uses and no host has a route into. */
function findFreeNetwork(network: Network): Prefix | null {
  const routed = [...network.snapshot.hosts.values()].flatMap(({ routes }) =>
    routes.map(({ destination }) => destination),
  );
  const used = [
    // The default route, and the two halves by which a VPN replaces it, say nothing of what is in use.
    ...routed.filter(({ length }) => length > 1),
    ...(network.fleet?.clusters ?? []).flatMap((cluster) => [
      clusterNetwork(network, cluster, "podCidr"),
      clusterNetwork(network, cluster, "serviceCidr"),
    ]),
  ];
  const candidates = [...sixteens(10, 44, 255), ...sixteens(172, 20, 31)];
  return candidates.find((candidate) => !used.some((each) => overlaps(each, candidate))) ?? null;
}

function sixteens(first: number, from: number, to: number): readonly Prefix[] {
  return Array.from({ length: to - from + 1 }, (_, index) =>
    prefix(ipv4((first * 256 + from + index) * 65536), 16),
  );
}
