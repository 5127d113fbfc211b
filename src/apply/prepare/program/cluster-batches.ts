import type { ClusterBatch, NodeRestart, TrialBoot } from "#apply/engine/index.js";
import {
  type Cluster,
  type HostId,
  hostId,
  isRestart,
  isSameValue,
  needsRestart,
  type Operation,
  restartsNode,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { findTunnelSources, nodeAddressOf } from "#model/nodes/index.js";
import { buildRunStep, clustersOf, type RunStep } from "#plan/file/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { isOfNode, podMtuSetBy } from "#plan/steps/index.js";
import { findFollowing } from "./following.js";
import { findNewVipOf } from "./new-vip.js";
import { nodeAddressesAt, peersAt } from "./node-moves.js";
import type { ReadyPlan } from "./ready-plan.js";

/** Whether a plan restarts a node, changes its CNI config, or tells etcd something. */
export function touchesNodes({ changes }: ReadyPlan): boolean {
  return [...changes.values()].some(({ operations }) =>
    operations.some((each) => isOfNode(each) || podMtuSetBy(each)),
  );
}

/**
 * What a phase's gate requires of the clusters whose nodes the plan touches. Under `live` etcd is healthy after every phase; otherwise
 * only after a restart, since a member may be cut off until then.
 */
export function findBatches(ready: ReadyPlan, index: number): readonly ClusterBatch[] {
  if (ready.plan.strategy === "full-stop") return [];
  const restartBatches = clustersOf(ready.plan).flatMap((cluster) => batchOf(ready, cluster, index) ?? []);
  return ready.plan.strategy === "live"
    ? restartBatches
    : restartBatches.filter(({ restarts }) => restarts.length > 0);
}

/** Under `full-stop`, the start of the cluster is every node's restart, so the whole plan counts as one phase. */
export function findStarts(ready: ReadyPlan): readonly ClusterBatch[] {
  const { plan, changes, states } = ready;
  if (plan.strategy !== "full-stop") return [];
  const steps = [...changes].map(([host, change]) =>
    buildRunStep({ host, fromStage: 0, toStage: change.operations.length }, change),
  );
  const whole: ReadyPlan = { ...ready, steps: [steps], states: [states[0], ...states.slice(-1)] };
  return clustersOf(plan).flatMap((cluster) => batchOf(whole, cluster, 0) ?? []);
}

/**
 * The other members of a host's etcd by their addresses before a phase, starting with the one whose next restart is furthest away, so
 * that leadership moves as rarely as possible. `way`: during rollback, the earlier phases are still to come.
 */
export function findHeirs(
  ready: ReadyPlan,
  { host, index, way }: { readonly host: HostId; readonly index: number; readonly way: "there" | "back" },
): readonly string[] {
  const { steps: phases, states } = ready;
  const members = clustersOf(ready.plan).map((cluster) => findEtcdMembers(cluster, states[0]));
  const coming = way === "there" ? phases.slice(index + 1) : phases.slice(0, index).toReversed();
  const peaceOf = (member: HostId): number => {
    const next = coming.findIndex((steps) => steps.some((s) => s.host === member && has(s, restartsNode)));
    return next < 0 ? coming.length : next;
  };
  return (members.find((each) => each.includes(host)) ?? [])
    .filter((member) => member !== host)
    .toSorted((one, other) => peaceOf(other) - peaceOf(one))
    .flatMap((member) => peersIn(ready, member, index).slice(0, 1));
}

/** The cluster of a node that reboots after the run, with that node as its only restart; nothing for another host. */
export function findBootBatch({ plan, states }: ReadyPlan, host: HostId): Pick<TrialBoot, "turn"> {
  const end = states.at(-1) ?? states[0];
  const cluster = clustersOf(plan).find((each) => roleOf(each, host) !== null);
  const node = end.hosts.get(host);
  const unit = node?.owners?.service ?? null;
  if (cluster === undefined || node === undefined || unit === null) return {};
  const own = nodeAddressOf(node);
  const addresses = { address: own === null ? "" : formatIp(own), announced: null };
  const restarts = [{ host, unit, before: addresses, after: addresses }];
  return { turn: { servers: listServers(cluster, end), members: findEtcdMembers(cluster, end), restarts } };
}

/** The servers of a cluster whose unit is known. */
export function listServers({ servers }: Cluster, state: Snapshot): ClusterBatch["servers"] {
  return servers.flatMap(({ host }) => {
    const unit = state.hosts.get(host)?.owners?.service ?? null;
    return unit === null ? [] : [{ host, unit }];
  });
}

function batchOf(ready: ReadyPlan, cluster: Cluster, index: number): ClusterBatch | null {
  const { changes, states } = ready;
  const nodes = new Set([...cluster.servers, ...cluster.agents].map(({ host }) => host));
  const isTouched = [...nodes].some((host) => changes.get(host)?.operations.some(isOfNode) === true);
  const servers = listServers(cluster, states[0]);
  if (!isTouched || servers.length === 0) return null;
  const members = findEtcdMembers(cluster, states[0]);
  const down = (ready.plan.down ?? []).filter(({ etcdOf }) => etcdOf === cluster.name);
  const steps = (ready.steps[index] ?? []).filter(({ host }) => nodes.has(host));
  const restarts = findRestarts(steps, isRestart);
  const back = findRestarts(steps, restartsInRollback);
  const [vip] = cluster.servers.flatMap(
    ({ host }) => findNewVipOf(ready, states[index + 1]?.hosts.get(host)) ?? [],
  );
  const peers = members
    .filter((host) => changes.get(host)?.operations.some(({ kind }) => kind === "etcd-urls") === true)
    .map((host) => ({ host, before: peersIn(ready, host, index), after: peersIn(ready, host, index + 1) }));
  const tunnelSources = findSources(ready, [...nodes]);
  const changed = steps.map(({ host }) => host);
  const following = findFollowing(ready, changed, index);
  const flannelNodes = [...nodes].filter((host) => states[0].hosts.get(host)?.owners?.flannelPod);
  return {
    servers,
    ...(flannelNodes.length > 0 && { flannelNodes }),
    ...(tunnelSources.length === 0 ? {} : { tunnelSources }),
    ...(following && { following }),
    members: [...members, ...down.map(({ host }) => hostId(host))],
    restarts,
    ...(back.length === restarts.length ? {} : { restartsBack: back }),
    ...(vip === undefined ? {} : { virtualAddress: vip }),
    ...(peers.length === 0 ? {} : { peers }),
  };
}

/** Under `full-stop`, no node runs with both addresses. */
function findSources({ plan, states }: ReadyPlan, nodes: readonly HostId[]): readonly string[] {
  const ends = nodes.flatMap((id) => {
    const [old, next] = [states[0].hosts.get(id), states.at(-1)?.hosts.get(id)];
    return old && next ? [[old, next] as const] : [];
  });
  return plan.strategy === "full-stop" ? [] : findTunnelSources(ends);
}

/** A setting may need its restart in one direction only. */
function restartsInRollback(operation: Operation): boolean {
  const step = operation.kind === "owner-acts" ? operation.settings : undefined;
  return step === undefined ? isRestart(operation) : needsRestart({ from: step.to, to: step.from });
}

function findRestarts(
  steps: readonly RunStep[],
  restarts: (operation: Operation) => boolean,
): readonly NodeRestart[] {
  return steps.flatMap((step) => {
    const { host, change, fromStage, toStage } = step;
    const unit = change.stages[0]?.owners?.service ?? null;
    if (unit === null || !has(step, restarts)) return [];
    const { second: was, ...before } = nodeAddressesAt(change, fromStage);
    const { second: is, ...after } = nodeAddressesAt(change, toStage);
    // k3s may have chosen any of several addresses in the second family, which matters only if that changes.
    if (!was || !is || isSameValue(was, is)) return { host, unit, before, after };
    return { host, unit, before: { ...before, second: was }, after: { ...after, second: is } };
  });
}

function has({ forward }: RunStep, matches: (operation: Operation) => boolean): boolean {
  return forward.some(({ operation }) => operation !== null && matches(operation));
}

function peersIn({ states }: ReadyPlan, member: HostId, index: number): readonly string[] {
  const host = states[index]?.hosts.get(member);
  return host === undefined ? [] : peersAt(host);
}

/** The networks of the pods of all clusters, in both families. */
export function listPodNetworks({ states: [start] }: ReadyPlan): readonly string[] {
  const networks = [...start.hosts.values()].flatMap(({ owners }) =>
    [owners, owners?.ipv6].flatMap((each) => each?.podNetworks ?? []),
  );
  return [...new Set(networks.map(formatPrefix))];
}
