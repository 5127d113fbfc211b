import type { RunContext } from "../rounds/context.js";
import { keepTrying, type RetryWay, waitFor } from "../rounds/keep-trying.js";
import type { BatchSide, ClusterBatch, ClusterUnit } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { askHost, askNodes, askPods } from "./ask-cluster.js";
import { findNode } from "./find-node.js";
import { messages } from "./messages.js";
import { replacePod } from "./replace-pod.js";

/** A kube-proxy that has no connection after so many checks may be dialing an address that is gone. */
const CHECKS_TO_CONNECT = 5;

/** A cluster, and the addresses that its API has left. */
interface MovedApi {
  readonly batch: ClusterBatch;
  readonly left: readonly string[];
  readonly way: RetryWay;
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
  const way = side === "after" ? "forward" : "back";
  const cluster = await keepTrying(run, way, () => askNodes(run, batch));
  if (!cluster.ok) return cluster.error;
  const problems: (string | null)[] = [];
  for (const member of phases.flatMap(batchesOf).flatMap(({ restarts }) => restarts)) {
    const node = findNode(cluster.value?.nodes ?? [], member)?.name;
    if (node !== undefined) problems.push(await renewProxy(run, { batch, left, way }, member, node));
  }
  return problems.filter((why) => why !== null).join("; ") || null;
}

/** Waits until the kube-proxy of a node is seen to be right, because its replacement may get the old ConfigMap too. */
function renewProxy(
  run: RunContext,
  { batch, left, way }: MovedApi,
  member: ClusterUnit,
  node: string,
): Promise<string | null> {
  let silentChecks = 0;
  return waitFor(run, way, async () => {
    const answer = await askHost(run, member, ["proxy"]);
    if (!answer.ok) return messages.proxyUnknown(member.host, answer.error);
    const peers = [...answer.value.matchAll(/^peer \[?(\S+?)\]?:\d+$/gm)].map(([, address = ""]) => address);
    const former = peers.find((address) => left.includes(address));
    if (former === undefined && peers.length > 0) return null;
    const pods = await askPods(run, batch, "kube-system");
    if (!pods.ok) return pods.error;
    const pod = pods.value.find((each) => each.node === node && each.app === "kube-proxy" && !each.isMirror);
    if (pod === undefined) return null;
    if (former === undefined) silentChecks += 1;
    const isDue = former !== undefined || silentChecks === CHECKS_TO_CONNECT;
    return (
      (isDue ? await replacePod(run, batch, way, pod) : null) ?? messages.proxyBehind(member.host, former)
    );
  });
}
