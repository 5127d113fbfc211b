import { factsOfService } from "#model/index.js";
import { inspectNodes } from "../kubernetes/inspect-nodes.js";
import { noteOriginalPods } from "../kubernetes/stale-pods.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import { waitForAll } from "../rounds/keep-trying.js";
import { type ClusterBatch, isMove, type NodeRestart } from "../terms/cluster-batch.js";
import type { RunProgram } from "../terms/run-program.js";
import { inspectMembers } from "./inspect-batches.js";
import { say } from "./messages.js";
import { askNode } from "./node-report.js";

/** Why a run does not begin, and what to do. */
export interface ClusterObstacle {
  readonly why: string;
  readonly hint: string;
}

/** A kubelet renews its Lease every 10 s. */
const HEARTBEATS_SECONDS = 30;

/**
 * Checks the cluster preconditions of a run with restarts, before anything changes. Returns null if all are met or nothing restarts. The
 * Leases are left to `findSilentNode`, so that other work can be done until they are renewed.
 */
export async function findObstacle(run: RunContext): Promise<ClusterObstacle | null> {
  const unmovable = await findUnmovable(run);
  if (unmovable !== null) return unmovable;
  const batches = listBatches(run.program);
  for (const whole of listClusters(run.program)) {
    const wrong = await inspectMembers(run, whole, "before");
    if (wrong.length > 0) return say.notWhole(wrong);
    const unready = await awaitNodes(run, whole, false);
    if (unready !== null) return unready;
    await noteOriginalPods(run, { ...whole, restarts: restartsOf(batches, whole) });
  }
  const moves = batches.flatMap(({ restarts }) => restarts).filter(isMove);
  const found = await Promise.all(moves.map((move) => findStatedAddress(run, move)));
  return found.find((obstacle) => obstacle !== null) ?? null;
}

/** Returns null once each node that restarts in the run has renewed its Lease since `findObstacle`. */
export async function findSilentNode(run: RunContext): Promise<ClusterObstacle | null> {
  for (const whole of listClusters(run.program)) {
    const silent = await awaitNodes(run, whole, true);
    if (silent !== null) return silent;
  }
  return null;
}

async function awaitNodes(
  run: RunContext,
  whole: ClusterBatch,
  needsHeartbeat: boolean,
): Promise<ClusterObstacle | null> {
  const inspect = () => inspectNodes(run, whole, "before", needsHeartbeat);
  const unready = await waitForAll(run, "forward", inspect, HEARTBEATS_SECONDS);
  return unready === null ? null : say.notWhole([unready]);
}

function listBatches({ phases, starts }: RunProgram): readonly ClusterBatch[] {
  return starts ?? phases.flatMap(({ turns = [] }) => turns);
}

/** One batch for each cluster, with all its nodes that restart. */
function listClusters(program: RunProgram): readonly ClusterBatch[] {
  const first = program.starts ?? program.phases.find(({ turns }) => turns !== undefined)?.turns ?? [];
  return first.map((batch) => ({ ...batch, restarts: firstRestarts(listBatches(program), batch) }));
}

/** The plan knows none of kubeadm's files, so each node checks its own. */
async function findUnmovable(run: RunContext): Promise<ClusterObstacle | null> {
  const steps = run.program.phases.flatMap((phase) => phase.steps);
  const found = await Promise.all(
    steps.map(async ({ host, forward }) => {
      const move = forward.find(([first]) => first === "kubeadm-move");
      const reply = move && (await speakTo(run, host).client.look(["movable", ...move.slice(1)]));
      return reply === undefined || reply.kind === "done" ? null : say.unmovable(host, reply.why);
    }),
  );
  return found.find((obstacle) => obstacle !== null) ?? null;
}

/**
 * Covers every node of the batch's cluster that restarts in the run: a node that fails in its batch could not be restored by the
 * rollback either.
 */
function firstRestarts(batches: readonly ClusterBatch[], batch: ClusterBatch): readonly NodeRestart[] {
  const lastToFirst = restartsOf(batches, batch).toReversed();
  return [...new Map(lastToFirst.map((each) => [each.host, each])).values()];
}

function restartsOf(batches: readonly ClusterBatch[], { servers }: ClusterBatch): readonly NodeRestart[] {
  return batches
    .filter((each) => each.servers[0]?.host === servers[0]?.host)
    .flatMap(({ restarts }) => restarts);
}

/** A node that gets its address from a file or flag that the run does not write would always start with the old one. */
async function findStatedAddress(run: RunContext, move: NodeRestart): Promise<ClusterObstacle | null> {
  if (factsOfService(move.unit).storesAddresses) return null;
  const report = await askNode(run, move);
  if (!report.ok) return say.notWhole([say.notAsked(move.host, report.error)]);
  const { nodeIps } = report.value;
  return nodeIps.length === 0 || writesSettings(run.program, move) ? null : say.statedAddress(move, nodeIps);
}

function writesSettings({ phases }: RunProgram, { host }: NodeRestart): boolean {
  return phases.some(({ steps }) =>
    steps.some(
      (step) =>
        step.host === host && step.forward.some(([first]) => first === "node-files" || first === "node-unit"),
    ),
  );
}
