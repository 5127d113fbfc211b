import { componentOf, factsOfService, findPodBridgeMtu, type Host, type HostId } from "#model/index.js";
import { isIPv6, parseIp } from "#model/ip/index.js";
import { QUORUM_NAMES } from "#model/quorum/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findBrokenFlows } from "./broken-flows.js";
import type { BrokenFlow } from "./plan-outcome.js";
import { findQuorumFlows } from "./quorum-flows.js";
import { type MeasuredChange, rateMeasured } from "./rate-measured.js";
import { describeLostServices } from "./service-routes.js";

/** The fix if the MTU of running pods is too large for the target. */
export const LOWER_PODS_FIRST =
  "First lower the MTU in the CNI config and recreate the pods. If the CNI's bridge or tunnel then still has the old MTU, lower it on each node with `ip link set`. Then plan from a new snapshot.";

/** Whether a flow is from running pods or to a Service. No invariant is suggested to exempt these. */
export function isOfCluster({ keptMtus, isService }: BrokenFlow): boolean {
  return (keptMtus ?? isService) !== undefined;
}

/** What broken flows mean for pods, Services and quorums, each with what works instead. */
export function describeClusterLosses(
  broken: readonly BrokenFlow[],
  change: MeasuredChange,
): readonly string[] {
  const service = parseIp(broken.find(({ isService }) => isService)?.to ?? "");
  // If small packets are lost too, size is not the cause.
  const cut = new Set(
    broken.flatMap(({ from, to, size, port }) => ((size ?? port) === undefined ? `${from} ${to}` : [])),
  );
  const ofPods = broken.filter(
    ({ from, to, keptMtus }) => keptMtus !== undefined && !cut.has(`${from} ${to}`),
  );
  return [
    ...(ofPods.length === 0 ? [] : [describeDroppedPods(ofPods, change)]),
    ...(service === null ? [] : [describeLostServices(change.clusters, service)]),
    ...describeCutQuorums(broken, change),
  ];
}

function describeCutQuorums(
  broken: readonly BrokenFlow[],
  { quorums = [], before }: MeasuredChange,
): readonly string[] {
  const { neededBy } = findQuorumFlows(
    quorums,
    before,
    broken.some(({ port }) => port !== undefined),
  );
  const kinds = broken.flatMap(({ from, to: address, port }) => {
    const to = parseIp(address);
    return to === null ? [] : (neededBy({ from, to, ...(port && { port }) })?.kind ?? []);
  });
  return [...new Set(kinds)].map(
    (kind) => `It cuts a link of ${QUORUM_NAMES[kind]}, which no invariant can exempt.`,
  );
}

/** Whether the target breaks nothing once k3s has restarted and the pods are recreated. */
function worksWithNewPods(change: MeasuredChange): boolean {
  return findBrokenFlows(rateMeasured({ ...change, pods: "recreated" }), change.after).length === 0;
}

function describeDroppedPods(broken: readonly BrokenFlow[], change: MeasuredChange): string {
  const mtu = broken.reduce((most, { keptMtus }) => Math.max(most, keptMtus?.from ?? 0), 0);
  const nodes = [...new Set<HostId>(broken.map(({ from }) => from))].slice(0, 6).map((host) => `\`${host}\``);
  const stop = worksWithNewPods(change)
    ? " Or plan with `--strategy full-stop`, which lowers their MTU too."
    : "";
  return `Running pods on ${nodes.join(", ")} keep their MTU of ${mtu}, so their full-size packets would be dropped silently. ${LOWER_PODS_FIRST}${stop}`;
}

/** Why a node of kubeadm cannot get its new address, or flannel's pod its new setting; or null. */
export function findUnmovableNode(changes: readonly HostChange[]): string | null {
  for (const { host, stages } of changes) {
    const [first, last] = [stages[0], stages.at(-1)];
    const setting = first && last && findMixedSetting(first, last);
    if (setting)
      return `flannel's ${setting} on \`${host}\` can change only by itself. Plan the rest of the change separately.`;
    const limit = first && factsOfService(first.owners?.service).storesAddresses && findLimit(first, last);
    if (limit) return `\`${host}\` cannot take part in this renumbering. On kubeadm, ${limit}`;
  }
  return null;
}

/** For flannel's pod, only the steps of a setting edit its ConfigMap or resize the pods. */
function findMixedSetting(first: Host, last: Host): "backend" | "MTU" | null {
  const { flannelPod, settings } = first.owners ?? {};
  if (flannelPod === undefined || settings?.kind === "backend") return null;
  if (first.overlay?.table.backend !== last.overlay?.table.backend) return "backend";
  return settings?.kind !== "pod-mtu" && findPodBridgeMtu(first) !== findPodBridgeMtu(last) ? "MTU" : null;
}

const REJOIN =
  "Add the new addresses in one plan. Then reset each node that moves and join it at its new address, one at a time. Remove the old addresses in a second plan.";

/** With IPv6, only the moves that test/kubeadm runs on a real cluster are allowed. */
function findLimit(first: Host, last: Host | undefined): string | null {
  const { owners, etcdPeer } = first;
  const { moves, isIpv6First = false } = owners ?? {};
  if (componentOf(first, "etcd")?.isService && moves !== undefined && moves.own.oldIp !== moves.own.newIp)
    return "only an etcd that runs as a static pod can be moved. This one runs as a service, as kubespray sets it up. Replace the members one at a time with the tool that installed them.";
  if (etcdPeer !== undefined && etcdPeer !== last?.etcdPeer && isIPv6(etcdPeer) !== isIpv6First)
    return `etcd can move only in the family of the cluster's first \`podCidr\`. ${REJOIN}`;
  if (moves === undefined) return null;
  const [stays, serversStay] = [moves.own.oldIp === moves.own.newIp, moves.servers.length === 0];
  if (isIpv6First && (moves.second || stays || serversStay))
    return `if IPv6 is the primary family, all nodes must move together, and only in IPv6. ${REJOIN}`;
  return moves.second && !(stays && serversStay) ? "each family needs a plan of its own." : null;
}
