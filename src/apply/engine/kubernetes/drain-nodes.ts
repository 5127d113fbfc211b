import { err, ok, type Result } from "#model/index.js";
import { isAborted, note, type RunContext, standingOf } from "../rounds/context.js";
import { keepTrying, waitFor } from "../rounds/keep-trying.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { askCluster, askNodes, askPodsOn } from "./ask-cluster.js";
import { evict, evictionSecondsOf, hasEnded } from "./evict.js";
import { findNode } from "./find-node.js";
import { messages } from "./messages.js";
import type { KubePod } from "./parse-objects.js";

/** Noted before a node is cordoned: without it, a run has none to uncordon. */
const CORDONING = "cordoning";

/**
 * Cordons the nodes that will restart and evicts their pods, except DaemonSet and static pods. A pod without a controller blocks the
 * drain. Nodes stay cordoned until `uncordonNodes`. So they do after a failure, which may pause the run, unless a pod waits for a node.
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
  const names = nodes.map(({ name }) => name);
  const first = await podsToEvict(run, restartBatch, names);
  if (!first.ok) return first.error;
  run.cluster.podSeconds = evictionSecondsOf(run, first.value);
  for (const node of nodes.filter(({ isCordoned }) => !isCordoned)) {
    const why = await cordon(run, restartBatch, node.name);
    if (why !== null) return why;
  }
  // More pods may have arrived before the cordon.
  const pods = await podsToEvict(run, restartBatch, names);
  const obstacle = pods.ok ? await evictAll(run, restartBatch, pods.value) : pods.error;
  if (obstacle !== null) await admitWaitingPods(run, restartBatch);
  return obstacle;
}

/** Whether the run has ever begun to drain a node. */
export function hasCordoned(run: RunContext): boolean {
  return standingOf(run).notes.has(CORDONING);
}

/**
 * Uncordons the nodes that bear the mark of this run, and no other. An abort does not end it.
 *
 * @returns null, or why one may still be cordoned.
 */
export async function uncordonNodes(run: RunContext, restartBatch: ClusterBatch): Promise<string | null> {
  if (!hasCordoned(run)) return null;
  return waitFor(run, "back", async () => {
    const ours = await findCordoned(run, restartBatch);
    return ours.ok ? uncordon(run, restartBatch, ours.value) : ours.error;
  });
}

/**
 * Comes before tests that a drained node must pass. A pod that no other node can take, such as CoreDNS on a single node or one with a local
 * volume, would fail them whatever the network does. So the cordons of this run end early if any pod waits for a node.
 *
 * @returns whether a node stays cordoned.
 */
export async function admitWaitingPods(
  run: RunContext,
  restartBatch: ClusterBatch,
): Promise<Result<boolean, string>> {
  if (!hasCordoned(run)) return ok(false);
  const ours = await findCordoned(run, restartBatch);
  if (!ours.ok) return ours;
  if (ours.value.length === 0) return ok(false);
  const pods = await askPodsOn(run, restartBatch, null);
  if (!pods.ok) return pods;
  if (!pods.value.some(({ node, state }) => node === "" && state === "unready")) return ok(true);
  const why = await uncordon(run, restartBatch, ours.value);
  return why === null ? ok(false) : err(why);
}

async function findCordoned(
  run: RunContext,
  restartBatch: ClusterBatch,
): Promise<Result<readonly string[], string>> {
  const cluster = await askNodes(run, restartBatch);
  if (!cluster.ok) return cluster;
  const nodes = cluster.value?.nodes ?? [];
  return ok(nodes.filter(({ cordonedBy }) => cordonedBy === run.program.runId).map(({ name }) => name));
}

async function uncordon(
  run: RunContext,
  restartBatch: ClusterBatch,
  nodes: readonly string[],
): Promise<string | null> {
  for (const name of nodes) {
    const answer = await askCluster(run, restartBatch, ["uncordon", name]);
    if (!answer.ok) return messages.notUncordoned(name, answer.error);
    await note(run, "uncordoned", name);
  }
  return null;
}

async function askPodsOfNodes(
  run: RunContext,
  restartBatch: ClusterBatch,
  nodes: readonly string[],
): Promise<Result<readonly KubePod[], string>> {
  const found: KubePod[] = [];
  for (const node of new Set(nodes)) {
    const pods = await askPodsOn(run, restartBatch, node);
    if (!pods.ok) return pods;
    found.push(...pods.value.filter((pod) => pod.node === node));
  }
  return ok(found);
}

async function podsToEvict(
  run: RunContext,
  restartBatch: ClusterBatch,
  nodes: readonly string[],
): Promise<Result<readonly KubePod[], string>> {
  const all = await keepTrying(run, "forward", () => askPodsOfNodes(run, restartBatch, nodes));
  if (!all.ok) return all;
  const pods = all.value.filter(
    (pod) => !hasEnded(pod) && !pod.isMirror && pod.controller?.kind !== "DaemonSet",
  );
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
  const all = await askPodsOfNodes(
    run,
    restartBatch,
    before.map(({ node }) => node),
  );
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
