import { factsOfService, type HostId, type Result } from "#model/index.js";
import type { RunContext } from "../rounds/context.js";
import type { BatchSide, ClusterBatch, NodeRestart } from "../terms/cluster-batch.js";
import { askHost, askNodes, noteOnce } from "./ask-cluster.js";
import { findNode } from "./find-node.js";
import { messages } from "./messages.js";
import type { KubeNode, KubeNodes } from "./parse-objects.js";

/**
 * Checks the restarted nodes once and lists what does not yet match that side of the phase. A heartbeat counts once it is seen to be
 * renewed under the same start of the unit, so no clocks are compared, and the first check after a start never passes.
 *
 * @param needsHeartbeat false only notes each heartbeat, so that a later check finds it renewed.
 */
export async function inspectNodes(
  run: RunContext,
  restartBatch: ClusterBatch,
  side: BatchSide,
  needsHeartbeat = true,
): Promise<readonly string[]> {
  if (restartBatch.restarts.length === 0) return [];
  // Asked before the Leases are read, so that a later renewal cannot come from an earlier start.
  const started = await Promise.all(
    restartBatch.restarts.map(async (restart) => ({
      restart,
      start: await askHost(run, restart, ["started"]),
    })),
  );
  const answer = await askNodes(run, restartBatch);
  if (!answer.ok) return [answer.error];
  const cluster = answer.value;
  if (cluster === null) return [];
  const problems: string[] = [];
  for (const { restart, start } of started) {
    const node = findNode(cluster.nodes, restart);
    const isServer = restartBatch.servers.some(({ host }) => host === restart.host);
    if (node !== null) {
      const dead = checkLife(run, restart.host, node, start);
      problems.push(
        ...dead,
        ...(needsHeartbeat && dead.length === 0 ? checkHeartbeat(run, restart.host, node) : []),
        ...checkAddresses(restartBatch, restart, node, side),
      );
    } else if (isServer) await noteOnce(run, "no-node", messages.serverWithoutNode(restart.host));
    else problems.push(messages.noNode(restart));
    if (isServer) problems.push(...checkEndpoints(cluster, restart, node, side));
  }
  return problems;
}

function checkLife(
  run: RunContext,
  host: HostId,
  { name, isReady, heartbeat }: KubeNode,
  answer: Result<string, string>,
): readonly string[] {
  if (!answer.ok) return [messages.startUnknown(host, answer.error)];
  const start = answer.value.replace(/^started/, "").trim();
  if (start === "") return [messages.notRunning(host)];
  const seen = run.cluster.firstSeen;
  if (seen.get(host)?.start !== start) seen.set(host, { start, heartbeat });
  return isReady ? [] : [messages.notReady(name)];
}

function checkHeartbeat(run: RunContext, host: HostId, { name, heartbeat }: KubeNode): readonly string[] {
  const isRenewed = heartbeat !== null && heartbeat !== run.cluster.firstSeen.get(host)?.heartbeat;
  return isRenewed ? [] : [messages.noHeartbeat(name)];
}

function checkAddresses(
  restartBatch: ClusterBatch,
  restart: NodeRestart,
  node: KubeNode,
  side: BatchSide,
): readonly string[] {
  const { address, announced, backend = null, second } = restart[side];
  const brand = factsOfService(restart.unit).program ?? "k3s";
  // A kubelet reports a second address only if its `--node-ip` has two.
  const isSingle = restart.unit === "kubelet" && node.internal.length === 1;
  const facts: readonly (readonly [name: string, wanted: string | null, found: readonly string[]])[] = [
    ["InternalIP", address, node.internal],
    // Not written with `disable-cloud-controller`: `configureNode` in k3s's pkg/agent/run.go.
    [`${brand}.io/internal-ip`, node.annotated.length === 0 ? null : address, node.annotated],
    ["flannel.alpha.coreos.com/public-ip", announced, node.announced],
    ["InternalIP", isSingle ? null : (second?.address ?? null), node.internal],
    ["flannel.alpha.coreos.com/public-ip", second?.announced ?? null, node.announced],
    ["flannel.alpha.coreos.com/backend-type", backend, node.backend],
    [
      `etcd.${brand}.cattle.io/node-address`,
      restartBatch.members.includes(restart.host) && restart.unit !== "kubelet" ? address : null,
      node.member,
    ],
  ];
  return facts.flatMap(([name, wanted, found]) =>
    wanted === null || found.includes(wanted) ? [] : [messages.otherAddress(node.name, name, wanted, found)],
  );
}

/**
 * An etcd-only server is not an endpoint, and the advertised address of a server without a Node is unknown: they only must not be at
 * their former address.
 */
function checkEndpoints(
  { endpoints }: KubeNodes,
  restart: NodeRestart,
  node: KubeNode | null,
  side: BatchSide,
): readonly string[] {
  const { address } = restart[side];
  const left = restart[side === "after" ? "before" : "after"].address;
  if (left !== address && endpoints.includes(left)) return [messages.endpointStays(restart.host, left)];
  if (node === null || !node.hasApiServer) return [];
  const isThere = [address, ...node.advertised].some((each) => endpoints.includes(each));
  return isThere ? [] : [messages.endpointMissing(restart.host, node.advertised[0] ?? address)];
}
