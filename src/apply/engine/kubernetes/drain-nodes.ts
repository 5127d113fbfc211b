import { err, ok, type Result } from "#model/index.js";
import { isAborted, note, type RunContext, standingOf } from "../rounds/context.js";
import { keepTrying, waitFor } from "../rounds/keep-trying.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { askCluster, askNodes, askPods } from "./ask-cluster.js";
import { evict, evictionSecondsOf, hasEnded } from "./evict.js";
import { findNode } from "./find-node.js";
import { messages } from "./messages.js";
import type { KubeNode, KubePod } from "./parse-objects.js";

/** Noted before a node is cordoned: without it, a run has none to uncordon. */
const CORDONING = "cordoning";

/**
 * Cordons the nodes that will restart and evicts their pods, except DaemonSet and static pods. A pod without a controller blocks the
 * drain. Nodes stay cordoned, even after a failure, until `uncordonNodes`.
 *
 * @returns null, or why they are not empty.
 */
export async function drainNodes(run: RunContext, restartBatch: ClusterBatch): Promise<string | null> {
  if (restartBatch.restarts.length === 0) return null;
  const cluster = await keepTrying(run, "forward", () => askNodes(run, restartBatch));
  if (!cluster.ok) return cluster.error;
  const all = cluster.value?.nodes ?? [];
  const nodes = restartBatch.restarts.flatMap((restart) => findNode(all, restart) ?? []);
  if (nodes.length === 0) return null;
  const first = await podsToEvict(run, restartBatch, nodes);
  if (!first.ok) return first.error;
  for (const node of nodes.filter(({ isCordoned }) => !isCordoned)) {
    const why = await cordon(run, restartBatch, node.name);
    if (why !== null) return why;
  }
  // More pods may have arrived before the cordon.
  const pods = await podsToEvict(run, restartBatch, nodes);
  return pods.ok ? evictAll(run, restartBatch, pods.value) : pods.error;
}

/**
 * Uncordons the nodes that bear the mark of this run, and no other. An abort does not end it.
 *
 * @returns null, or why one may still be cordoned.
 */
export async function uncordonNodes(run: RunContext, restartBatch: ClusterBatch): Promise<string | null> {
  if (!standingOf(run).notes.has(CORDONING)) return null;
  return waitFor(run, "back", async () => {
    const cluster = await askNodes(run, restartBatch);
    if (!cluster.ok) return cluster.error;
    const ours = (cluster.value?.nodes ?? []).filter(({ cordonedBy }) => cordonedBy === run.program.runId);
    for (const { name } of ours) {
      const answer = await askCluster(run, restartBatch, ["uncordon", name]);
      if (!answer.ok) return messages.notUncordoned(name, answer.error);
      await note(run, "uncordoned", name);
    }
    return null;
  });
}

async function podsToEvict(
  run: RunContext,
  restartBatch: ClusterBatch,
  nodes: readonly KubeNode[],
): Promise<Result<readonly KubePod[], string>> {
  const all = await keepTrying(run, "forward", () => askPods(run, restartBatch));
  if (!all.ok) return all;
  const pods = all.value
    .filter((pod) => nodes.some(({ name }) => name === pod.node))
    .filter((pod) => !hasEnded(pod) && !pod.isMirror && pod.controller?.kind !== "DaemonSet");
  const orphans = pods.filter(({ controller, state }) => controller === null && state !== "leaving");
  return orphans.length === 0 ? ok(pods) : err(messages.noController(orphans));
}

async function cordon(run: RunContext, restartBatch: ClusterBatch, node: string): Promise<string | null> {
  await note(run, CORDONING, node);
  const answer = await keepTrying(run, "forward", () => askCluster(run, restartBatch, ["cordon", node]));
  if (!answer.ok) return answer.error;
  await note(run, "cordoned", node);
  return null;
}

/** Evicts all at once, as far as their budgets allow. The timeout restarts whenever a pod starts terminating or is gone. */
async function evictAll(
  run: RunContext,
  restartBatch: ClusterBatch,
  pods: readonly KubePod[],
): Promise<string | null> {
  for (let left = pods; left.length > 0;) {
    const before = left;
    const fewer = await keepTrying(
      run,
      "forward",
      () => evictOnce(run, restartBatch, before),
      evictionSecondsOf(run, pods),
    );
    if (!fewer.ok) return fewer.error;
    left = fewer.value;
  }
  return null;
}

/** Returns the remaining pods as soon as any has made progress. */
async function evictOnce(
  run: RunContext,
  restartBatch: ClusterBatch,
  before: readonly KubePod[],
): Promise<Result<readonly KubePod[], string>> {
  const all = await askPods(run, restartBatch);
  if (!all.ok) return all;
  const uids = new Set(before.map(({ uid }) => uid));
  const left = all.value.filter(({ uid }) => uids.has(uid));
  if (stepsLeft(left) < stepsLeft(before)) return ok(left);
  let refusal: string | null = null;
  for (const pod of left) {
    if (isAborted(run)) break;
    refusal = (await evict(run, restartBatch, pod)) ?? refusal;
  }
  return err(refusal ?? messages.notGone(left));
}

function stepsLeft(pods: readonly KubePod[]): number {
  return pods.length + pods.filter(({ state }) => state !== "leaving").length;
}
