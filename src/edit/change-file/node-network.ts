import type { ChangeEntry } from "#formats/change/index.js";
import { type Cluster, componentOf, DISTRIBUTIONS, type HostId, roleOf, tellNetworks } from "#model/index.js";
import { contains, covers, formatPrefix, type Ip, isIPv6, parseIp, replaceIps } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { ChangeContext } from "./granting.js";
import { type AimedAddress, aimedText, type HostAim } from "./host-aim.js";
import { mistake, note } from "./messages.js";

type Request = Extract<ChangeEntry, { readonly kind: "node-network" }>;

/**
 * Makes each node use its address in a network for the cluster. All addresses stay, and so does the default route. k3s and RKE2 have
 * settings for that. kubeadm's files are not edited here, so the plan moves its nodes as in a renumbering.
 */
export function applyNodeNetwork(context: ChangeContext, cluster: Cluster, request: Request): void {
  const { byHost, issues, changedClusters, caveats } = context;
  const { hasFlannel, storesAddresses } = DISTRIBUTIONS[cluster.distribution];
  const ids = [...cluster.servers, ...cluster.agents].map(({ host }) => host);
  const unread = ids.filter((id) => !storesAddresses && !byHost.get(id)?.configuration.k3s);
  if (unread.length > 0) {
    issues.push(mistake.noK3s(request.source, cluster.name, "nodes", unread));
    return;
  }
  const chosen = chooseAddresses(context, ids, request);
  const moved = new Map<Ip, Ip>();
  for (const [aim, { ip }] of chosen) {
    const old = findNodeAddress(aim);
    if (old !== null && old !== ip) moved.set(old, ip);
  }
  const usesFlannel = hasFlannel && [...chosen.keys()].every(({ backend }) => backend !== "none");
  const hasPodRoutes = movePodRoutes(context, cluster, chosen, request);
  if (!usesFlannel && !hasPodRoutes) caveats.push(note.podsStay(cluster.name));
  if (storesAddresses) {
    const known = changedClusters.get(cluster.name);
    changedClusters.set(cluster.name, { ...cluster, ...known, nodeNetwork: request.network });
    return;
  }
  for (const [aim, { ip, link }] of chosen) {
    setNodeIp(aim, ip);
    if (usesFlannel && (aim.flannelLink ?? aim.defaults[0]?.link) !== link) aim.flannelLink = link;
    aim.server &&= replaceIps(aim.server, (each) => moved.get(each));
    aim.movedNodes = moved;
  }
}

function setNodeIp(aim: HostAim, ip: Ip): void {
  if (findNodeAddress(aim) === ip) return;
  const hasIpv4 = aim.nodeIps.some((each) => !isIPv6(each));
  aim.nodeIps = hasIpv4 ? aim.nodeIps.map((each) => (isIPv6(each) ? each : ip)) : [...aim.nodeIps, ip];
}

/** The address by which the cluster knows a node, as far as its files tell. `apply` repeats the edits, so they use no live state. */
function findNodeAddress({ nodeIps, booted }: HostAim): Ip | null {
  return nodeIps.find((ip) => !isIPv6(ip)) ?? nodeAddressOf(booted);
}

/** Whether a host is a node whose address is not this one, although it has that too. */
export function isOtherAddressOfNode({ fleet }: ChangeContext, aim: HostAim, ip: Ip): boolean {
  const isNode = fleet.clusters.some((cluster) => roleOf(cluster, aim.host.id) !== null);
  const running = [aim.live?.etcdPeer, parseIp(componentOf(aim.live ?? undefined, "kubelet")?.nodeIp ?? "")];
  return isNode && !isIPv6(ip) && ![findNodeAddress(aim), ...running].includes(ip);
}

function chooseAddresses(
  { byHost, issues }: ChangeContext,
  ids: readonly HostId[],
  { network, source }: Request,
): ReadonlyMap<HostAim, AimedAddress> {
  const chosen = new Map<HostAim, AimedAddress>();
  for (const id of ids) {
    const aim = byHost.get(id);
    const first = aim?.addresses.find(({ ip }) => contains(network, ip));
    const has = aim?.addresses.map(aimedText) ?? [];
    if (aim && first) chosen.set(aim, first);
    else issues.push(mistake.notInNodeNetwork(source, id, formatPrefix(network), has));
  }
  return chosen;
}

/** Static routes to pods follow their nodes, on each host that has an address in the network. Returns whether there are any. */
function movePodRoutes(
  { byHost }: ChangeContext,
  cluster: Cluster,
  chosen: ReadonlyMap<HostAim, AimedAddress>,
  { network }: Request,
): boolean {
  const moved = new Map(
    [...chosen].flatMap(([node, { ip }]) => node.addresses.map((own) => [own.ip, ip] as const)),
  );
  const { podCidr } = tellNetworks(cluster, new Map([...byHost].map(([id, aim]) => [id, aim.configuration])));
  let isFound = false;
  for (const aim of byHost.values()) {
    const link = aim.addresses.find(({ ip }) => contains(network, ip))?.link;
    if (link === undefined) continue;
    aim.routes = aim.routes.map(({ route, was }) => {
      const gateway = route.gateway === null ? undefined : moved.get(route.gateway);
      if (gateway === undefined || !covers(podCidr, route.destination)) return { route, was };
      isFound = true;
      return { route: { ...route, gateway, link }, was: link === route.link ? was : null };
    });
  }
  return isFound;
}
