import { type Cluster, clustersIn, DISTRIBUTIONS, holdsIp, snapshotIn, tellNetworks } from "#model/index.js";
import { contains, familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { backendOf, type Network } from "#simulate/boot/index.js";
import { type FlowResult, HOP_RULE } from "#simulate/dataplane/index.js";
import { say } from "./messages.js";

/**
 * Config files show neither which host holds a virtual IP, nor the Services, nor a pod network other than flannel's. A packet for such
 * an address only seems to be lost, so its outcome is unknown from the hop that depends on them.
 */
export function doubtClusterAddress(network: Network, flow: FlowResult): FlowResult {
  const { fleet, booted, directory, configurations, snapshot } = network;
  const [to, last] = [parseIp(flow.to), flow.hops.at(-1)];
  if (fleet === null || booted !== undefined || to === null || last === undefined) return flow;
  if (flow.verdicts.includes("delivered") || flow.verdicts.includes("unknown")) return flow;
  if (last.unanswered === flow.to) {
    const cluster = fleet.clusters.find(({ vip }) => vip !== null && formatIp(vip) === flow.to);
    return cluster === undefined ? flow : endUnknown(flow, -1, say.vipOfFiles(flow.to, cluster.name));
  }
  const told = fleet.clusters.map((cluster) => tellNetworks(cluster, configurations));
  for (const cluster of directory === undefined ? clustersIn(told, familyOf(to)) : []) {
    const what = findUnsimulated(network, cluster, to);
    if (what === null) continue;
    const nodes = new Set([...cluster.servers, ...cluster.agents].map(({ host }) => host));
    const at = flow.hops.findIndex(({ host }) => nodes.has(host));
    const isOwned = [...snapshotIn(snapshot, familyOf(to)).hosts.values()].some((host) => holdsIp(host, to));
    if (at !== -1 && !isOwned) return endUnknown(flow, at, say.networkOfFiles(flow.to, what, cluster.name));
  }
  return flow;
}

function findUnsimulated({ configurations }: Network, cluster: Cluster, ip: Ip): "Service" | "pod" | null {
  if (contains(cluster.serviceCidr, ip)) return "Service";
  if (!contains(cluster.podCidr, ip)) return null;
  const backend = DISTRIBUTIONS[cluster.distribution].hasFlannel && backendOf({ cluster, configurations });
  return backend === "vxlan" || backend === "host-gw" ? null : "pod";
}

function endUnknown(flow: FlowResult, at: number, why: string): FlowResult {
  const hop = flow.hops.at(at);
  if (hop === undefined) return flow;
  const last = { ...hop, decision: "unknown", rule: HOP_RULE.notModelled, why } as const;
  const hops = [...flow.hops.slice(0, at), last];
  const path = flow.path.slice(0, flow.path.indexOf(hop.host) + 1);
  const cut = hops.length < flow.hops.length && { path, paths: [path], findings: [], redirects: [] };
  return { ...flow, ...cut, verdict: "unknown", verdicts: ["unknown"], reasons: [why], hops };
}
