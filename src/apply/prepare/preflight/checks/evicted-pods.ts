import {
  type ClusterBatch,
  findLosingPods,
  HostClient,
  isMove,
  type NodeRestart,
} from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, nameOf, unanswered, warning } from "./finding.js";
import { say } from "./messages.js";

/** A node's move evicts the pods that remember its address. None of them may have data in an `emptyDir`, unless `--drain` says so. */
export const evictedPods: PreflightRule = {
  name: "evicted-pods",
  appliesTo: ["proved", "guarded", "rollback"],
  look: async (context) => {
    const { phases, starts = [], policy } = context.program;
    if (policy.drains) return [];
    const batches = [...phases.flatMap(({ turns = [] }) => turns), ...starts];
    const found = grouped(batches, ({ servers }) => servers[0]?.host ?? "").map((own) =>
      inspect(context, own[0], own.flatMap(({ restarts }) => restarts).filter(isMove)),
    );
    return (await Promise.all(found)).flat();
  },
};

/** A rollback must work in a broken cluster. Without kubectl, the answers have no rows, and nothing is evicted. */
async function inspect(
  context: CheckContext,
  { servers }: ClusterBatch,
  moves: readonly NodeRestart[],
): Promise<readonly PreflightFinding[]> {
  const { program, reach, hostProgram, firstStatusOf, isRollback } = context;
  if (moves.length === 0 || hostProgram === undefined) return [];
  let silence: readonly PreflightFinding[] = [];
  for (const { host, unit } of servers) {
    // This installs the host program.
    await firstStatusOf(host);
    const client = new HostClient({
      host,
      reach,
      hostProgram,
      requestTimeoutMs: program.policy.requestTimeoutMs,
    });
    const nodes = await client.look(["kube", program.runId, unit, "nodes"]);
    const pods = nodes.kind === "done" ? await client.look(["kube", program.runId, unit, "pods"]) : nodes;
    await client.renew();
    if (pods.kind === "done")
      return findLosingPods(nodes.kind === "done" ? nodes.value : "", pods.value, moves).map(
        ({ namespace, name, node }) =>
          failed(
            say.losesData(`${namespace}/${name}`, node),
            say.losesDataHint,
            nameOf("empty-dir", `${namespace}/${name}`),
          ),
      );
    const detail = say.notRead("which pods the move evicts", pods.why);
    if (silence.length === 0)
      silence = [isRollback ? { ...warning(detail, ""), host } : unanswered("evicted-pods", host, detail)];
  }
  return silence;
}
