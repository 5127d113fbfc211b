import { type Cluster, type HostId, ownersOf } from "#model/index.js";
import { contains, formatIPv4, type IPv4 } from "#model/ip/index.js";
import type { FlowDestination } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";

/** Says of each address who has it, and what it is to the clusters of the fleet. */
export function describeTargets(
  { snapshot, fleet }: Network,
  addresses: readonly IPv4[],
): readonly FlowDestination[] {
  const clusters = fleet?.clusters ?? [];
  const nodes = new Set(
    clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host)),
  );
  const ownersByAddress = ownersOf(snapshot);
  return addresses.map((address) => {
    const owners = ownersByAddress.get(address) ?? [];
    const kind = kindInCluster(address, clusters) ?? kindByOwners(owners, nodes);
    return { address: formatIPv4(address), kind, owners };
  });
}

function kindInCluster(address: IPv4, clusters: readonly Cluster[]): FlowDestination["kind"] | null {
  if (clusters.some(({ vip }) => vip === address)) return "vip";
  if (clusters.some(({ serviceCidr }) => contains(serviceCidr, address))) return "service";
  return clusters.some(({ podCidr }) => contains(podCidr, address)) ? "pod-network" : null;
}

function kindByOwners(owners: readonly HostId[], nodes: ReadonlySet<HostId>): FlowDestination["kind"] {
  if (owners.length === 0) return "other";
  return owners.some((owner) => nodes.has(owner)) ? "node" : "host";
}
