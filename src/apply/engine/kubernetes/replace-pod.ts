import { notesIn } from "../journal/where-it-stood.js";
import { note, type RunContext } from "../rounds/context.js";
import { keepTrying, type RetryWay, waitFor } from "../rounds/keep-trying.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { askPods } from "./ask-cluster.js";
import { evict, evictionSecondsOf } from "./evict.js";
import { messages } from "./messages.js";
import type { KubePod } from "./parse-objects.js";

/** The note of the pod whose replacement is awaited. */
const AWAITED = "awaited-pod";

/** A pod that is to be replaced. */
type Replaced = Pick<KubePod, "namespace" | "name" | "uid" | "node" | "controller">;

/**
 * Evicts a pod, and waits until it is gone and its controller has as many ready pods as before; a DaemonSet, on that node. So a pod that was
 * not ready is only awaited until it is gone.
 *
 * @returns null, or why not.
 */
export async function replacePod(
  run: RunContext,
  restartBatch: ClusterBatch,
  way: RetryWay,
  pod: KubePod,
): Promise<string | null> {
  const before = await keepTrying(run, way, () => askPods(run, restartBatch, pod.namespace));
  if (!before.ok) return before.error;
  const current = before.value.find(({ uid }) => uid === pod.uid);
  if (current === undefined) return null;
  const wanted = siblingsOf(pod, before.value).filter(isWell).length;
  await noteAwaited(run, pod, wanted);
  const seconds = evictionSecondsOf(run, [current]);
  const refusal = await waitFor(run, way, () => evict(run, restartBatch, current), seconds);
  if (refusal !== null) return refusal;
  return awaitPods(run, restartBatch, way, {
    namespace: pod.namespace,
    seconds,
    judge: (pods) => whatLacks(pod, wanted, pods),
  });
}

/**
 * Waits for the replacement that an earlier controller did not see become ready: no second pod is evicted while the first is missing.
 * The pod's controller may have been scaled down since, so it is enough that none of its pods is unready.
 */
export async function finishReplacing(
  run: RunContext,
  restartBatch: ClusterBatch,
  way: RetryWay,
): Promise<string | null> {
  const awaited = notesIn(run.ports.journal.entries(), AWAITED).at(-1)?.awaited ?? null;
  if (awaited === null) return null;
  const { pod, wanted } = awaited;
  const judge = (pods: readonly KubePod[]): string | null => {
    const wasSpared = pods.some(({ uid, state }) => uid === pod.uid && state !== "leaving");
    const isSettled = siblingsOf(pod, pods).every(({ state }) => state !== "unready" && state !== "leaving");
    return wasSpared || isSettled ? null : whatLacks(pod, wanted, pods);
  };
  return awaitPods(run, restartBatch, way, {
    namespace: pod.namespace,
    seconds: evictionSecondsOf(run, []),
    judge,
  });
}

async function awaitPods(
  run: RunContext,
  restartBatch: ClusterBatch,
  way: RetryWay,
  request: {
    readonly namespace: string;
    readonly seconds: number;
    readonly judge: (pods: readonly KubePod[]) => string | null;
  },
): Promise<string | null> {
  const why = await waitFor(
    run,
    way,
    async () => {
      const pods = await askPods(run, restartBatch, request.namespace);
      return pods.ok ? request.judge(pods.value) : pods.error;
    },
    request.seconds,
  );
  if (why === null) await note(run, AWAITED, "none", { kind: AWAITED, awaited: null });
  return why;
}

function whatLacks(pod: Replaced, wanted: number, pods: readonly KubePod[]): string | null {
  if (pods.some(({ uid }) => uid === pod.uid)) return messages.notGone([pod]);
  return siblingsOf(pod, pods).filter(isWell).length < wanted ? messages.notReplaced(pod) : null;
}

function siblingsOf({ controller, node }: Replaced, pods: readonly KubePod[]): readonly KubePod[] {
  return pods.filter(
    (each) =>
      each.controller?.uid === controller?.uid && (controller?.kind !== "DaemonSet" || each.node === node),
  );
}

/** The successor of a Job's pod may be done before it is seen ready. */
function isWell({ state }: KubePod): boolean {
  return state === "ready" || state === "succeeded";
}

function noteAwaited(run: RunContext, replaced: Replaced, wanted: number): Promise<void> {
  const { namespace, name, uid, node, controller } = replaced;
  const detail = `${namespace}/${name} ${uid} on ${node}, of ${controller?.kind} ${controller?.uid} with ${wanted} ready`;
  const pod = { namespace, name, uid, node, controller };
  return note(run, AWAITED, detail, { kind: AWAITED, awaited: { pod, wanted } });
}
