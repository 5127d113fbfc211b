import {
  type Cluster,
  DISTRIBUTIONS,
  findNodeLink,
  type HostId,
  hasRole,
  iptablesOf,
  linkSysctlKey,
  sysctlValue,
} from "#model/index.js";
import { covers, formatPrefix, IPV6 } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { about, clusterNetwork, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { backendOf, type Network, nodeFamiliesOf } from "#simulate/boot/index.js";
import { listStatedSysctls } from "../changed-lines/stated-sysctls.js";

/**
 * Why a running cluster cannot take the pod network of the target. A node's slice is fixed when it joins, and the controller
 * manager ends k3s at its start if a slice lies outside (https://github.com/k3s-io/k3s/issues/2603).
 */
export function findLostPodNetwork(before: Network, after: Network): readonly RefusedOutcome[] {
  return (before.fleet?.clusters ?? []).flatMap((old) => {
    const young = after.fleet?.clusters.find(({ name }) => name === old.name);
    if (young === undefined || DISTRIBUTIONS[young.distribution].program === null) return [];
    const [was, is] = [clusterNetwork(before, old, "podCidr"), clusterNetwork(after, young, "podCidr")];
    if (covers(is, was)) return [];
    const why = `The pod CIDR of \`${old.name}\` changes from \`${formatPrefix(was)}\` to \`${formatPrefix(is)}\`. Nodes keep their old pod subnets, so ${DISTRIBUTIONS[young.distribution].title} would fail to start. Keep the CIDR, or rebuild the cluster.`;
    return about([old.name], refused(why));
  });
}

/** The model's pods are addresses of their node, so no simulated flow shows that real pods need it to forward. */
export function findEndedForwarding(before: Network, after: Network): RefusedOutcome | null {
  const nodes = (after.fleet?.clusters ?? []).flatMap(({ servers, agents }) => [...servers, ...agents]);
  const cut = nodes.flatMap(({ host }) => {
    const [was, is] = [before, after].map(({ snapshot }) => {
      const node = snapshot.hosts.get(host);
      const link = node && findNodeLink(node);
      return node && link && sysctlValue(node, linkSysctlKey(link.name, "forwarding"));
    });
    const [had, has] = [before, after].map(({ snapshot }) =>
      snapshot.hosts.get(host)?.ipv6?.sysctls.get("conf.all.forwarding"),
    );
    const endsIpv6 = had && has === 0 && nodeFamiliesOf(after, host).includes(IPV6);
    return (was && is === 0) ||
      endsIpv6 ||
      (statesNoForwarding(after, host) && !statesNoForwarding(before, host))
      ? host
      : [];
  });
  if (cut.length === 0) return null;
  const why = `The change turns IP forwarding off on ${fewQuoted(cut)}, which would cut the pods off. Keep it on for cluster nodes.`;
  return about(cut, refused(why));
}

/**
 * Pods on one bridge answer each other directly. Only `bridge-nf-call-iptables` shows those frames to connection tracking, which must
 * translate the reply of a Service's endpoint back. k3s sets it at its start, but a guarded step or a reload of sysctls comes later.
 */
export function findUnfilteredPods(before: Network, after: Network): RefusedOutcome | null {
  const nodes = (after.fleet?.clusters ?? []).flatMap(({ servers, agents }) => [...servers, ...agents]);
  const cut = nodes.flatMap(({ host }) => {
    const links = before.snapshot.hosts.get(host)?.links ?? [];
    const keys = nodeFamiliesOf(after, host).map(
      (family) => `net.bridge.bridge-nf-call-${iptablesOf(family)}`,
    );
    const isOff = ({ configurations }: Network, key: string): boolean =>
      configurations
        .get(host)
        ?.statedSysctls?.findLast((each) => each.key === key)
        ?.value?.trim() === "0";
    const key = keys.find((each) => isOff(after, each) && !isOff(before, each));
    return key !== undefined && links.some(({ name }) => hasRole(name, "pod-bridge")) ? { host, key } : [];
  });
  const hosts = cut.map(({ host }) => host);
  const why = `The change sets \`${cut[0]?.key}\` to 0 on ${fewQuoted(hosts)}. Pods there would lose the Services whose endpoints are on the same node. Keep it at 1 on cluster nodes.`;
  return cut.length === 0 ? null : about(hosts, refused(why));
}

/** k3s turns forwarding on only when it starts. A file that turns it off does no harm at boot, but cuts the pods off when it is activated. */
function statesNoForwarding(network: Network, host: HostId): boolean {
  const node = network.snapshot.hosts.get(host);
  const link = node && findNodeLink(node);
  const keys = ["ip_forward", "conf.default.forwarding", link && linkSysctlKey(link.name, "forwarding")];
  const stated = listStatedSysctls(network, host);
  return keys.some((key) => stated.findLast((each) => each.key === key)?.value === 0);
}

/** The first cluster whose own flannel goes from VXLAN to WireGuard, or null. Without IPv6, that change can be guarded. */
export function findNewWireguard(before: Network, after: Network): Cluster | null {
  const uses = (backend: string, { fleet, configurations }: Network, name: string): boolean =>
    fleet?.clusters.some(
      (cluster) => cluster.name === name && backendOf({ cluster, configurations }) === backend,
    ) === true;
  const found = before.fleet?.clusters.find(
    ({ name, distribution, podCidrs }) =>
      podCidrs === undefined &&
      DISTRIBUTIONS[distribution].hasFlannel &&
      uses("vxlan", before, name) &&
      uses("wireguard-native", after, name),
  );
  return found ?? null;
}

/** Why no plan leads to flannel's new backend, or null: the model has no pod network on one side. */
export function findUnmodelledBackend(before: Network, after: Network): string | null {
  for (const old of before.fleet?.clusters ?? []) {
    const young = after.fleet?.clusters.find(({ name }) => name === old.name);
    const asked = young?.newBackend ?? (young?.statesFlannel && old.statesFlannel && young.backend);
    const isFollowed = young?.flannelPods !== undefined && young.backend === asked;
    if (asked && !isFollowed && (young?.newBackend !== undefined || asked !== old.backend))
      return `The backend of flannel's pods in \`${old.name}\` cannot be changed to \`${asked}\`. That needs a new snapshot in which plain flannel runs with \`vxlan\` or \`host-gw\`, one of these as the target, and no other change (see \`pointsman docs control-plane\`). Otherwise change its ConfigMap and restart its pods yourself, and update the fleet file afterwards.`;
    if (young === undefined || hasPodBridge(old, before) === hasPodBridge(young, after)) continue;
    const was = backendOf({ cluster: old, configurations: before.configurations });
    const is = backendOf({ cluster: young, configurations: after.configurations });
    if (was !== is && [was, is].includes("wireguard-native") && ![was, is].includes("none"))
      return `The \`flannel-backend\` of \`${old.name}\` changes from \`${was}\` to \`${is}\`. \`wireguard-native\` is not modelled, so neither the migration nor pod traffic can be checked. Only the way from \`vxlan\` can be guarded, and only without IPv6. Change the backend manually (see the k3s docs), and leave it out of this change.`;
  }
  return null;
}

function hasPodBridge({ servers }: Cluster, { snapshot }: Network): boolean {
  return servers.some(({ host }) => snapshot.hosts.get(host)?.links.some(({ name }) => name === "cni0"));
}
