import {
  addressText,
  type Cluster,
  configuredAddresses,
  DISTRIBUTIONS,
  detectPodNetworks,
  type Host,
  linksInUse,
  mayHaveRole,
} from "#model/index.js";
import { factsOfSetup, modesOf } from "#model/nodes/index.js";
import type { Caveat } from "#plan/file/index.js";
import { backendOf, type Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";
import { describeNeeds } from "./pod-network-needs.js";

/** The clusters whose pod network is not simulated. The fleet file may accept that, for any pod network or by its name. */
export function findPodNetworkCaveats(before: Network, after: Network): readonly Caveat[] {
  const { clusters = [], accept = [] } = after.fleet ?? before.fleet ?? {};
  return clusters.flatMap((cluster) => {
    const { name, distribution } = cluster;
    const { hasFlannel, title } = DISTRIBUTIONS[distribution];
    if (distribution === "other") return caveat.distribution(name);
    const backend = backendOf({ cluster, configurations: before.configurations });
    if ((hasFlannel || cluster.flannelPods) && (backend === "vxlan" || backend === "host-gw")) return [];
    const setup = cluster.servers
      .map(({ host }) => before.snapshot.hosts.get(host)?.podNetwork)
      .find(Boolean);
    const cni =
      findCni(before, cluster) ?? setup?.name ?? (hasFlannel && backend !== "none" ? "flannel" : null);
    const runs = hasFlannel ? `${title} with \`flannel-backend: ${backend}\`` : title;
    const isAccepted = accept.some((part) =>
      ["pod-network", cni?.toLowerCase(), setup?.name.toLowerCase()].includes(part.toLowerCase()),
    );
    const { message, ...rest } = caveat.podNetwork(name, runs, cni);
    const pods = { ...rest, message: message + describeNeeds(setup), ...(isAccepted && { isAccepted }) };
    return [pods, ...findProgramCaveats(listNodes(before, cluster), after, isAccepted)];
  });
}

function listNodes({ snapshot }: Network, { servers, agents }: Cluster): readonly Host[] {
  return [...servers, ...agents].flatMap(({ host }) => snapshot.hosts.get(host) ?? []);
}

/**
 * What a pod network attaches to the nodes' own interfaces. A snapshot may not show those programs, so they are also named if a running
 * one would meet new addresses or interfaces. To accept the pod network is not to accept its host firewall.
 */
function findProgramCaveats(nodes: readonly Host[], after: Network, isAccepted: boolean): readonly Caveat[] {
  const setup = nodes[0]?.podNetwork;
  if (setup === undefined || factsOfSetup(setup).nodePrograms === undefined) return [];
  const ids = nodes.map(({ id }) => id);
  if (modesOf(setup).some(({ filtersNodes }) => filtersNodes)) return [caveat.hostFirewall(ids, setup.name)];
  const addressesOf = (host: Host): string => configuredAddresses(host).map(addressText).sort().join();
  const isAssumed = nodes.some(
    (old) =>
      old.firewall?.podNetworkLinks !== undefined ||
      (old.firewall?.programmedLinks[0] !== undefined &&
        addressesOf(old) !== addressesOf(after.snapshot.hosts.get(old.id) ?? old)),
  );
  return isAssumed ? [{ ...caveat.nodePrograms(ids, setup.name), ...(isAccepted && { isAccepted }) }] : [];
}

function findCni(network: Network, cluster: Cluster): string | null {
  const links = listNodes(network, cluster).flatMap((host) => linksInUse(host));
  // What joins the nodes counts first: Canal has Calico's pods, but flannel carries their packets.
  const joining = links.filter(({ name }) => mayHaveRole(name, "pod-gateway", "pod-tunnel", "cni"));
  return (detectPodNetworks(joining)[0] ?? detectPodNetworks(links)[0])?.name ?? null;
}
