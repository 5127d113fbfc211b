import type { HostId } from "#model/index.js";
import { drainNodes, uncordonNodes } from "../kubernetes/drain-nodes.js";
import { renewAllAgents, renewPods } from "../kubernetes/renew-pods.js";
import { renewProxies } from "../kubernetes/renew-proxies.js";
import { note, type RunContext } from "../rounds/context.js";
import { waitForAll } from "../rounds/keep-trying.js";
import { stoppedIn } from "../rounds/services.js";
import { type BatchSide, type ClusterBatch, isMove } from "../terms/cluster-batch.js";
import type { HostStep, RunPhase } from "../terms/run-program.js";
import { rulesOfPhase } from "../terms/run-rules.js";
import { disconnectApiClients } from "./api-clients.js";
import { awaitConnections, type Release } from "./connections.js";
import { awaitFollowing, checkFollowed } from "./following.js";
import { inspectBatches, inspectMembers } from "./inspect-batches.js";
import { say } from "./messages.js";
import { inspectPodRoutes } from "./pod-routes.js";
import { batchesAfterRollback, restartAgain } from "./restart-again.js";

/**
 * Waits until a phase may begin: the cluster can spare the members that go down in it, nothing uses the addresses it removes, and its
 * nodes are drained if the policy requires that.
 *
 * @returns null, or why it may not begin.
 */
export async function clearForPhase(run: RunContext, phase: RunPhase): Promise<string | null> {
  const { clearance } = rulesOfPhase(run.program, phase);
  const ill = await waitForAll(run, "forward", () =>
    clearance === "members" ? inspectLive(run, phase) : inspectSpare(run, phase),
  );
  const fault = ill ?? (await waitForAll(run, "forward", async () => run.ports.quorums?.findFaults(0) ?? []));
  if (fault !== null) return say.notBegun(phase.number, fault);
  const released = phase.steps.flatMap((step) => step.released ?? []);
  await disconnectApiClients(run, "before", (address) => released.includes(address));
  const used = await awaitConnections(run, releasedIn(run, phase));
  if (used !== null) return say.stillUsed(phase.number, used);
  const behind = await waitForAll(run, "forward", () => inspectPodRoutes(run, phase));
  if (behind !== null) return say.stillRouted(phase.number, behind);
  return forDrained(run, phase, (restartBatch) => drainNodes(run, restartBatch));
}

/**
 * Once the nodes run as on one side of a phase, uncordons them, lets their pod network follow, and recreates the pods that have kept the
 * other side's address.
 */
export async function renewAfterPhase(
  run: RunContext,
  phase: RunPhase,
  side: BatchSide,
): Promise<string | null> {
  const moves = run.program.phases.filter(({ turns = [] }) => turns.some(hasMoves));
  const isLastMove = moves.at(side === "after" ? -1 : 0)?.number === phase.number;
  const batches = phase.turns ?? [];
  return (
    (await uncordon(run, phase)) ??
    (await forEach(batches, (batch) => awaitFollowing(run, batch, side))) ??
    (await forEach(batches, (batch) => renewPods(run, batch, side))) ??
    (await forEach(batches, (batch) => renewProxies(run, phase, batch, side))) ??
    (await forEach(isLastMove ? batches : [], (batch) => renewAllAgents(run, batch, side))) ??
    (await forEach(batches, (batch) => checkFollowed(run, batch, side)))
  );
}

/** Uncordons the nodes of a phase, if the run cordoned them. */
export async function uncordon(run: RunContext, phase: RunPhase): Promise<string | null> {
  return forDrained(run, phase, (restartBatch) => uncordonNodes(run, restartBatch));
}

/**
 * Called before a confirmed phase is rolled back. Returns null if the cluster can spare the members that go down for it, or has no
 * quorum to lose, and if corosync and Ceph use none of its addresses; otherwise the reason.
 */
export async function clearForRollback(run: RunContext, phase: RunPhase): Promise<string | null> {
  const used = (await run.ports.quorums?.findNeeded(phase.number)) ?? [];
  if (used.length > 0) return say.notTakenBack(phase.number, say.moveBack(used));
  const ill = await waitForAll(run, "back", async () => {
    const needed = await inspectSpare(run, phase);
    return needed.length > 0 && (await run.ports.health("quorum")).kind === "unhealthy" ? [] : needed;
  });
  return ill === null ? null : say.notTakenBack(phase.number, ill);
}

/**
 * Called after a phase is rolled back. Returns null if etcd and the servers are as before it; otherwise why the earlier phases must
 * stay. An agent that does not come back is waited for and noted, but blocks nothing.
 */
export async function settleAfterRollback(run: RunContext, phase: RunPhase): Promise<string | null> {
  const trouble = await restartAgain(run, batchesAfterRollback(run.program.phases, phase), "before");
  const ill = trouble?.why ?? (await waitForAll(run, "back", () => inspectBatches(run, phase, "before")));
  if (ill !== null && (await inspectBatches(run, withRestartsOf(phase, isServer), "before")).length > 0)
    return say.notAsBefore(phase.number, ill);
  const left = ill ?? (await renewAfterPhase(run, phase, "before"));
  if (left !== null) await note(run, "pods-left", left);
  const firstMove = run.program.phases.find(({ turns = [] }) => turns.some(hasMoves));
  if (firstMove?.number === phase.number) await disconnectApiClients(run, "after");
  return null;
}

/** The same phase with only some of its restarts. */
export function withRestartsOf(
  phase: RunPhase,
  isKept: (host: HostId, restartBatch: ClusterBatch) => boolean,
): RunPhase {
  const turns = (phase.turns ?? []).map((restartBatch) => ({
    ...restartBatch,
    restarts: restartBatch.restarts.filter(({ host }) => isKept(host, restartBatch)),
  }));
  return { ...phase, turns };
}

/** Whether a host is one of the servers of a restart batch. */
export function isServer(host: HostId, { servers }: ClusterBatch): boolean {
  return servers.some((server) => server.host === host);
}

/** A cluster that is as it was at the start, and cannot spare a member, has the gap that its plan declares. */
async function inspectLive(run: RunContext, phase: RunPhase): Promise<readonly string[]> {
  const needed = phase.steps.some(isCutover) ? await inspectSpare(run, phase) : [];
  const isWeakened = needed.length > 0 && (await run.ports.health("all")).kind !== "healthy";
  return isWeakened ? needed : inspectEtcd(run, phase);
}

async function inspectEtcd(run: RunContext, { turns = [] }: RunPhase): Promise<readonly string[]> {
  return (await Promise.all(turns.map((restartBatch) => inspectMembers(run, restartBatch, "before")))).flat();
}

/** Whether the others are a majority. */
async function inspectSpare(run: RunContext, phase: RunPhase): Promise<readonly string[]> {
  const down = downIn(run, phase);
  const quorum = down.length === 0 ? null : await run.ports.health("quorum", down);
  return quorum === null || quorum.kind === "healthy" ? [] : [say.noSpare(down, quorum)];
}

function downIn(run: RunContext, phase: RunPhase): readonly HostId[] {
  const { mayLoseAnyHost, strategy } = rulesOfPhase(run.program, phase);
  if (mayLoseAnyHost) return phase.steps.map(({ host }) => host);
  const stopped = strategy === "rolling-stop" ? stoppedIn(run, phase) : [];
  const cutOff = phase.steps.filter(isCutover);
  return [...new Set([...restartedIn(phase), ...stopped, ...cutOff.map(({ host }) => host)])];
}

function isCutover({ forward }: HostStep): boolean {
  return forward.some(([program]) => program === "cutover-begin");
}

/** A guarded step gives up a virtual address, which any server may have. */
function releasedIn({ program }: RunContext, phase: RunPhase): readonly Release[] {
  if (!rulesOfPhase(program, phase).mayLoseAnyHost) return phase.steps;
  const batches = program.phases.flatMap(({ turns = [] }) => turns);
  return phase.steps.flatMap(({ host, released = [] }) => {
    const servers = batches.find((batch) => isServer(host, batch))?.servers ?? [{ host }];
    return servers.map((server) => ({ host: server.host, released }));
  });
}

function hasMoves({ restarts }: ClusterBatch): boolean {
  return restarts.some(isMove);
}

type Act = (restartBatch: ClusterBatch) => Promise<string | null>;

/** A node is drained once, for its last restart: a restart for its certificates does not change its network. */
async function forDrained({ program }: RunContext, phase: RunPhase, act: Act): Promise<string | null> {
  if (program.policy.drains !== true) return null;
  const later = new Set(program.phases.slice(phase.number).flatMap(restartedIn));
  const { turns = [] } = withRestartsOf(phase, (host) => !later.has(host));
  return forEach(
    turns.filter(({ restarts }) => restarts.length > 0),
    act,
  );
}

function restartedIn({ turns = [] }: RunPhase): readonly HostId[] {
  return turns.flatMap(({ restarts }) => restarts.map(({ host }) => host));
}

async function forEach(restartBatches: readonly ClusterBatch[], act: Act): Promise<string | null> {
  for (const restartBatch of restartBatches) {
    const why = await act(restartBatch);
    if (why !== null) return why;
  }
  return null;
}
