import { type ClusterBatch, findLosingPods, HostClient, isMove } from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, nameOf, unanswered, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * A node's move evicts the pods that remember its address, and a trial boot evicts all. None of them may have data in an `emptyDir`,
 * unless `--drain` says so.
 *
 * @preflight `evicted-pods`: No move or reboot of a node evicts a pod with an `emptyDir` (`empty-dir:NAMESPACE/POD`).
 */
export const evictedPods: PreflightRule = {
  name: "evicted-pods",
  appliesTo: ["proved", "guarded", "rollback"],
  look: async (context) => {
    const { phases, starts = [], boots = [], policy } = context.program;
    if (policy.drains) return [];
    const batches = [...phases.flatMap(({ turns = [] }) => turns), ...starts];
    const drains = context.isRollback ? [] : boots.flatMap(({ turn }) => turn ?? []);
    const found = grouped([...batches, ...drains], ({ servers }) => servers[0]?.host ?? "").map((own) =>
      inspect(context, own[0], {
        moved: own.flatMap(({ restarts }) => restarts).filter(isMove),
        drained: own.filter((batch) => drains.includes(batch)).flatMap(({ restarts }) => restarts),
      }),
    );
    return (await Promise.all(found)).flat();
  },
};

/** A rollback must work in a broken cluster. Without kubectl, the answers have no rows, and nothing is evicted. */
async function inspect(
  context: CheckContext,
  { servers }: ClusterBatch,
  left: Parameters<typeof findLosingPods>[2],
): Promise<readonly PreflightFinding[]> {
  const { program, reach, hostProgram, firstStatusOf, isRollback } = context;
  if (left.moved.length + left.drained.length === 0 || hostProgram === undefined) return [];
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
      return findLosingPods(nodes.kind === "done" ? nodes.value : "", pods.value, left).map(
        ({ namespace, name, node }) =>
          failed(
            say.losesData(`${namespace}/${name}`, node),
            say.losesDataHint,
            nameOf("empty-dir", `${namespace}/${name}`),
          ),
      );
    const detail = say.notRead("which pods the run evicts", pods.why);
    if (silence.length === 0)
      silence = [isRollback ? { ...warning(detail, ""), host } : unanswered("evicted-pods", host, detail)];
  }
  return silence;
}
