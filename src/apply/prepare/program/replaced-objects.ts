import type { ClusterBatch, RunProgram } from "#apply/engine/index.js";
import { distinctBy } from "#model/index.js";
import { type ClusterObject, clustersOf, guardedStepsOf } from "#plan/file/index.js";
import { listServers } from "./cluster-batches.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The objects of one cluster that a run deletes, or whose values it replaces. */
export interface ReplacedObjects {
  readonly servers: ClusterBatch["servers"];
  readonly objects: readonly ClusterObject[];
}

/** One entry for each cluster that has such objects. */
export function listReplacedObjects(
  { plan, states: [start] }: Pick<ReadyPlan, "plan" | "states">,
  { phases }: Pick<RunProgram, "phases">,
): readonly ReplacedObjects[] {
  const ofFlannel = phases
    .flatMap(({ steps }) => steps)
    .map(({ host, forward }) => ({
      host,
      replaces: forward.flatMap(([command, , namespace = "", name = ""]) =>
        command === "node-backend" ? { resource: "configmap", namespace, name } : [],
      ),
    }));
  const steps = [...guardedStepsOf(plan), ...ofFlannel];
  return clustersOf(plan).flatMap((cluster) => {
    const own = steps.filter((step) => cluster.servers.some(({ host }) => host === step.host));
    const objects = distinctBy(
      own.flatMap(({ replaces = [] }) => replaces),
      ({ resource, namespace, name }) => `${resource} ${namespace} ${name}`,
    );
    return objects.length === 0 ? [] : { servers: listServers(cluster, start), objects };
  });
}
