import { askNodes } from "../kubernetes/ask-cluster.js";
import type { KubeNode } from "../kubernetes/parse-objects.js";
import { note, type RunContext } from "../rounds/context.js";
import { keepTrying, type RetryWay, waitFor } from "../rounds/keep-trying.js";
import type { BatchSide, ClusterBatch, Following } from "../terms/cluster-batch.js";
import { say } from "./messages.js";

/**
 * Waits until a pod network that follows its nodes has left their former addresses, and the other nodes have followed it. A new pod would
 * announce the new address before it can serve it. No rollback timer runs meanwhile, because the phase is confirmed or rolled back.
 *
 * @returns null, also if it has not moved in time, since a new pod looks at once; otherwise the wait that the operator has ended.
 */
export async function awaitFollowing(
  run: RunContext,
  batch: ClusterBatch,
  side: BatchSide,
): Promise<string | null> {
  const { following } = batch;
  if (following === undefined || following.leaves[side].length === 0) return null;
  const { name, detectionSeconds, settleSeconds } = following;
  const way = wayTo(side);
  let isReported = false;
  const look = async (): Promise<string | null> => {
    const cluster = await askNodes(run, batch);
    if (!cluster.ok) return cluster.error;
    const nodes = cluster.value?.nodes ?? [];
    isReported = nodes.some(({ detected }) => detected !== null);
    const behind = listBehind(nodes, following, side);
    return behind.length === 0 ? null : say.notFollowedYet(name, behind, detectionSeconds);
  };
  // A look that fails while the API restarts costs it a whole interval; Calico, startup.go, MonitorIPAddressSubnets.
  const late = await waitFor(run, way, look, 2 * detectionSeconds);
  if (late === null) return letSettle(run, way, name, settleSeconds + (isReported ? 0 : detectionSeconds));
  if (way === "forward" && run.ports.control.wish() !== "go-on") return late;
  await note(run, "not-followed", late);
  return null;
}

/** Returns null unless the pod network is seen to use a former address still, which a later phase may remove. */
export async function checkFollowed(
  run: RunContext,
  batch: ClusterBatch,
  side: BatchSide,
): Promise<string | null> {
  const { following } = batch;
  if (following === undefined || following.leaves[side].length === 0) return null;
  const cluster = await keepTrying(run, wayTo(side), () => askNodes(run, batch));
  if (!cluster.ok) return cluster.error;
  const behind = listBehind(cluster.value?.nodes ?? [], following, side);
  return behind.length === 0 ? null : say.notFollowed(following.name, behind);
}

function wayTo(side: BatchSide): RetryWay {
  return side === "after" ? "forward" : "back";
}

function listBehind(nodes: readonly KubeNode[], { leaves }: Following, side: BatchSide): readonly KubeNode[] {
  return nodes.filter(({ detected }) => detected !== null && leaves[side].includes(detected));
}

/** No object tells when the other nodes have their new tunnels, routes and sessions. */
function letSettle(run: RunContext, way: RetryWay, name: string, seconds: number): Promise<string | null> {
  const { clock } = run.ports;
  const untilMs = clock.monotonicMs() + seconds * 1000;
  return waitFor(run, way, async () => (clock.monotonicMs() < untilMs ? say.settling(name) : null), seconds);
}
