import {
  type ClusterMember,
  type Fleet,
  type Host,
  isFlannelVxlanName,
  linksInUse,
  type Snapshot,
} from "#model/index.js";
import { type Prefix, prefix } from "#model/ip/index.js";

/** The fleet with the slice of the pod network that each node really has: without it the order of members is a guess. */
export function seedFleet(fleet: Fleet, live: Snapshot): Fleet {
  const seed = (member: ClusterMember): ClusterMember => {
    const host = live.hosts.get(member.host);
    return { ...member, podCidr: (host === undefined ? null : podNetworkOf(host)) ?? member.podCidr };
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

/** flannel gives its link the first address of the slice alone; what the length is stands at the bridge of the pods. */
function podNetworkOf(host: Host): Prefix | null {
  const [{ addresses }, links] = [host, linksInUse(host)];
  const bridge = addresses.find(({ link }) => link === "cni0" && links.some(({ name }) => name === link));
  if (bridge !== undefined) return prefix(bridge.ip, bridge.length);
  const tunnel = links.find(({ name, type }) => type.kind === "vxlan" && isFlannelVxlanName(name));
  const end = addresses.find(({ link }) => link === tunnel?.name);
  return end === undefined ? null : prefix(end.ip, NODE_LENGTH);
}

/** What the controller manager gives a node where nothing else is said: `--node-cidr-mask-size`. */
const NODE_LENGTH = 24;
