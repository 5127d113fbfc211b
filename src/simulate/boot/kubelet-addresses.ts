import { type Cluster, componentOf, DISTRIBUTIONS, findElected, type Host, holdsIp } from "#model/index.js";
import { contains, type Ip, isIPv6, moveIp, networkPart, parseIp } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { nodeAddress } from "./overlay-nodes.js";

type Ends = Readonly<Record<"before" | "after", Host>>;

/**
 * No file of the fleet says which IPv4 address kubeadm's kubelet and etcd use, so the model takes the one beside the default route. Returns
 * the node with the addresses that live state shows or the change asks for instead; null if there are none.
 */
export function noteKubelet(cluster: Cluster, ends: Ends): Ends | null {
  const { before, after } = ends;
  const usual = nodeAddressOf(before);
  const shown = cluster.flannelPods?.nodes.get(before.id)?.nodeIp;
  const flag = parseIp(componentOf(before, "kubelet")?.nodeIp ?? "");
  const given = [shown, flag].find((ip) => ip && holdsIp(before, ip)) ?? usual;
  const asked = findAsked(cluster, after, given);
  const follow = (ip: Ip): Ip | null =>
    asked ?? followKubelet(ip, before.addresses, after) ?? nodeAddress(after, null);
  const { etcdPeer } = before;
  const isApart = (ip: Ip | null | undefined, expected: Ip | null): ip is Ip =>
    ip !== null && ip !== undefined && !isIPv6(ip) && (ip !== expected || (asked ?? ip) !== ip);
  const hasOwnPeer =
    DISTRIBUTIONS[cluster.distribution].storesAddresses && isApart(etcdPeer, nodeAddress(before, null));
  const peer = hasOwnPeer ? follow(etcdPeer) : null;
  const end = peer === null || peer === after.etcdPeer ? after : { ...after, etcdPeer: peer };
  const hasOwnAddress = isApart(given, usual) && (given !== etcdPeer || peer === null);
  if (!hasOwnAddress) return end === after ? null : { before, after: end };
  return { before: withNodeIp(before, given), after: withNodeIp(end, follow(given)) };
}

function findAsked({ nodeNetwork }: Cluster, host: Host, present: Ip | null): Ip | null {
  if (nodeNetwork === undefined) return null;
  const own = host.addresses.filter(({ ip }) => contains(nodeNetwork, ip) && !findElected(host, ip));
  return (own.find(({ ip }) => ip === present) ?? own[0])?.ip ?? null;
}

function withNodeIp(host: Host, nodeIp: Ip | null): Host {
  return host.owners && nodeIp ? { ...host, owners: { ...host.owners, nodeIp } } : host;
}

/** The address that a running kubelet has. If the view lacks it, a new one on its link, preferably with the same host number. */
export function followKubelet(
  given: Ip | string | undefined,
  had: Host["addresses"] = [],
  { addresses }: Host,
): Ip | null {
  const old = had.find(({ ip }) => ip === given);
  if (old === undefined || addresses.some(({ ip }) => ip === old.ip)) return old?.ip ?? null;
  const added = addresses.filter(({ ip, link }) => link === old.link && had.every((each) => each.ip !== ip));
  const twin = added.find(({ ip }) => ip === moveIp(old.ip, old.length, networkPart(ip, old.length)));
  return (twin ?? added[0])?.ip ?? null;
}
