import { admitWaitingPods } from "../kubernetes/drain-nodes.js";
import { inspectNodes } from "../kubernetes/inspect-nodes.js";
import type { RunContext } from "../rounds/context.js";
import { askEach, failuresOf } from "../rounds/round.js";
import type { BatchSide, ClusterBatch } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { evaluateNode } from "./evaluate-members.js";
import { say } from "./messages.js";
import { askNode } from "./node-report.js";

/**
 * Lists the problems of etcd and of the restarting nodes before or after a phase; empty if there are none, or the phase has no restart
 * batch. Drained nodes that have arrived get back the pods that wait for them, which the tests of the phase may need.
 */
export async function inspectBatches(
  run: RunContext,
  { turns = [] }: Pick<RunPhase, "turns">,
  side: BatchSide,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const restartBatch of turns) {
    // Nodes first: kube-proxy ends its unit once more when it sees the new address, and etcd must be healthy after that.
    const nodes = restartBatch.restarts.length === 0 ? [] : await inspectNodes(run, restartBatch, side);
    found.push(...(await inspectMembers(run, restartBatch, side)), ...nodes);
    // A misplaced address must not block the rollback.
    if (side === "after") found.push(...(await inspectHolders(run, restartBatch)));
    // If this fails, the tests show whether it matters, and their next round tries again.
    if (side === "after" && found.length === 0) await admitWaitingPods(run, restartBatch);
  }
  return found;
}

/** The same without the API server: units and etcd alone. */
export async function inspectMembers(
  run: RunContext,
  turn: ClusterBatch,
  side: BatchSide,
): Promise<readonly string[]> {
  const asked = new Map([...turn.servers, ...turn.restarts].map((node) => [node.host, node]));
  const found = await Promise.all(
    [...asked.values()].map(async (node) => {
      const report = await askNode(run, node);
      return report.ok
        ? evaluateNode(node.host, report.value, { turn, side })
        : [say.notAsked(node.host, report.error)];
    }),
  );
  return [...new Set(found.flat())];
}

/** Lists what no restart of the run can repair, and each one waits for: a stopped server, or another number of etcd members. */
export async function inspectServers(run: RunContext): Promise<readonly string[]> {
  const { phases, starts = [] } = run.program;
  const batches = [...phases.flatMap(({ turns = [] }) => turns), ...starts];
  const servers = new Map(
    batches.flatMap(({ servers, members }) => servers.map((node) => [node.host, { node, members }] as const)),
  );
  const found = await Promise.all(
    [...servers.values()].map(async ({ node, members }) => {
      const report = await askNode(run, node);
      if (!report.ok) return [say.notAsked(node.host, report.error)];
      if (report.value.state !== "active") return [say.notActive(node.host, report.value.state, [])];
      const count = report.value.members.length;
      const isListed = members.includes(node.host) && count > 0;
      return isListed && count !== members.length ? [say.otherCount(count, members.length)] : [];
    }),
  );
  return [...new Set(found.flat())];
}

/** Reports a problem unless exactly one server has the virtual address that the run brought up. */
async function inspectHolders(
  run: RunContext,
  { servers, virtualAddress }: ClusterBatch,
): Promise<readonly string[]> {
  if (virtualAddress === undefined) return [];
  const hosts = servers.map(({ host }) => host);
  const replies = await askEach(run, hosts, ({ client }) => client.look(["holds", virtualAddress]));
  const silent = failuresOf(replies).map(({ host, reply }) => say.notAsked(host, reply.why));
  const holders = [...replies].flatMap(([host, reply]) =>
    reply.kind === "done" && /^held$/m.test(reply.value) ? host : [],
  );
  if (silent.length > 0) return silent;
  return holders.length === 1 ? [] : [say.holders(virtualAddress, holders)];
}
