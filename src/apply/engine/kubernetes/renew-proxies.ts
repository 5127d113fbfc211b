import type { RunContext } from "../rounds/context.js";
import { waitForAll } from "../rounds/keep-trying.js";
import type { BatchSide, ClusterBatch, NodeRestart } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { askHost, askNodes, askPods } from "./ask-cluster.js";
import { hasEnded } from "./evict.js";
import { findNode } from "./find-node.js";
import { messages } from "./messages.js";
import type { KubePod } from "./parse-objects.js";
import { replacePod } from "./replace-pod.js";

/** The nodes of a cluster, and the addresses that its API has left. */
interface MovedApi {
  readonly batch: ClusterBatch;
  readonly nodes: readonly NodeRestart[];
  readonly left: readonly string[];
  readonly side: BatchSide;
}

/**
 * After the last node has been pointed at the API's other address, replaces each kube-proxy that still uses the former one. They have
 * been restarted, but a kubelet that has just lost its API server hands out the old ConfigMap for up to a minute. Such a kube-proxy
 * stays Ready and keeps its rules, so no gate notices that it gets no more updates.
 *
 * @returns null, or why not all have followed.
 */
export async function renewProxies(
  run: RunContext,
  { number }: RunPhase,
  batch: ClusterBatch,
  side: BatchSide,
): Promise<string | null> {
  const batchesOf = ({ turns = [] }: RunPhase) =>
    turns.filter(({ servers }) => servers[0]?.host === batch.servers[0]?.host);
  const callsOf = ({ steps }: RunPhase, command: string) =>
    steps
      .flatMap((step) => step[side === "after" ? "forward" : "revert"])
      .filter(([name]) => name === command);
  const phases = run.program.phases.filter(
    (phase) => batchesOf(phase).length > 0 && callsOf(phase, "kubeadm-move").length > 0,
  );
  const left = phases
    .flatMap((phase) => callsOf(phase, "kubeadm-cluster"))
    .flatMap(([, ...pairs]) => pairs.filter((_, index) => index % 2 === 0));
  if (left.length === 0 || phases.at(side === "after" ? -1 : 0)?.number !== number) return null;
  const nodes = phases.flatMap(batchesOf).flatMap(({ restarts }) => restarts);
  return waitForAll(run, wayTo(side), () => renewOnce(run, { batch, nodes, left, side }));
}

async function renewOnce(run: RunContext, api: MovedApi): Promise<readonly string[]> {
  const cluster = await askNodes(run, api.batch);
  if (!cluster.ok) return [cluster.error];
  if (cluster.value === null) return [];
  const pods = await askPods(run, api.batch, "kube-system");
  if (!pods.ok) return [pods.error];
  const proxies = pods.value.filter((pod) => pod.app === "kube-proxy" && !pod.isMirror && !hasEnded(pod));
  const problems: string[] = [];
  for (const node of api.nodes) {
    const name = findNode(cluster.value.nodes, node)?.name;
    const pod = proxies.find((each) => each.node === name);
    const problem = pod && (await renewProxy(run, api, node, pod));
    if (problem) problems.push(problem);
  }
  return problems;
}

/** Returns null only for a kube-proxy that is seen to be right. Its replacement may get the old ConfigMap too. */
async function renewProxy(
  run: RunContext,
  api: MovedApi,
  node: NodeRestart,
  pod: KubePod,
): Promise<string | null> {
  const answer = await askHost(run, node, ["proxy"]);
  if (!answer.ok) return messages.proxyUnknown(node.host, answer.error);
  const peers = [...answer.value.matchAll(/^peer (\S+):\d+$/gm)].map(([, address = ""]) => address);
  const former = peers.find((address) => api.left.includes(address));
  if (former === undefined) return peers.length > 0 ? null : messages.proxyNotConnected(node.host);
  return (await replacePod(run, api.batch, wayTo(api.side), pod)) ?? messages.proxyStays(node.host, former);
}

const wayTo = (side: BatchSide) => (side === "after" ? "forward" : "back");
