import {
  type ClusterMember,
  type Fleet,
  familyOfHost,
  type Host,
  isFlannelVxlanName,
  linksInUse,
  podLengthsOf,
  type Snapshot,
  viewOf,
  withSlices,
} from "#model/index.js";
import { FAMILIES, type Prefix, prefix } from "#model/ip/index.js";

/** Adds each node's real slice of the pod network to the fleet. Otherwise slices are guessed from the order of members. */
export function seedFleet(fleet: Fleet, live: Snapshot): Fleet {
  const seed = (member: ClusterMember): ClusterMember => {
    const host = live.hosts.get(member.host);
    return withSlices(
      member,
      FAMILIES.flatMap((family) => (host && podNetworkOf(viewOf(host, family))) ?? []),
    );
  };
  return {
    ...fleet,
    clusters: fleet.clusters.map((cluster) => ({
      ...cluster,
      servers: cluster.servers.map(seed),
      agents: cluster.agents.map(seed),
    })),
  };
}

/** flannel gives its link only the first address of the slice; the prefix length is on the pod bridge. */
function podNetworkOf(host: Host): Prefix | null {
  const [family, links] = [familyOfHost(host), linksInUse(host)];
  const addresses = host.addresses.filter(({ scope }) => scope === "global");
  const bridge = addresses.find(({ link }) => link === "cni0" && links.some(({ name }) => name === link));
  if (bridge !== undefined) return prefix(bridge.ip, bridge.length);
  const tunnel = links.find(({ name, type }) => type.kind === "vxlan" && isFlannelVxlanName(name, family));
  const end = addresses.find(({ link }) => link === tunnel?.name);
  return end === undefined ? null : prefix(end.ip, podLengthsOf(family).slice);
}
