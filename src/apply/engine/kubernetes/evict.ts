import { note, type RunContext } from "../rounds/context.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { limitAfter } from "../terms/restart-time.js";
import { askCluster, noteOnce } from "./ask-cluster.js";
import { messages } from "./messages.js";
import type { KubePod } from "./parse-objects.js";

/**
 * Requests a pod's eviction once; the API server grants it only within the pod's disruption budget.
 *
 * @returns null if the pod is terminating or gone, otherwise the reason.
 */
export async function evict(
  run: RunContext,
  restartBatch: ClusterBatch,
  pod: KubePod,
): Promise<string | null> {
  if (pod.state === "leaving") return null;
  await noteOnce(run, "evicting", messages.pod(pod));
  const answer = await askCluster(run, restartBatch, ["evict", pod.namespace, pod.name, pod.uid]);
  if (!answer.ok) return messages.notEvicted(pod, answer.error);
  const word = answer.value.trim();
  if (word === "evicted") await note(run, "evicted", messages.evicted(pod));
  return word === "later" ? messages.budgetForbids(pod) : null;
}

/** How long the slowest of these pods may take to go and to be replaced. */
export function evictionSecondsOf({ program: { policy } }: RunContext, pods: readonly KubePod[]): number {
  const needed = pods.map(({ graceSeconds, startSeconds }) => graceSeconds + limitAfter(startSeconds));
  return policy.evictionSeconds ?? Math.max(policy.healthTimeoutSeconds, ...needed);
}

/** Whether it has finished, so that nothing of it remains on its node. */
export function hasEnded({ state }: KubePod): boolean {
  return state === "succeeded" || state === "failed";
}
