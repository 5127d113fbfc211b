import type { HealthReading } from "#apply/engine/index.js";
import type { Cluster } from "#model/index.js";
import { NODE_MONITOR_SECONDS } from "#plan/story/index.js";
import type { HealthBaseline, Unready } from "./baseline.js";
import { countWell, type KubernetesView, type PodHealth } from "./kubernetes.js";
import { say } from "./messages.js";

/**
 * Whether nodes and pods are as they were. A missing node is not ready. Anything unhealthy before is ignored.
 * The check is skipped if kubectl did not answer before, or no host has it.
 */
export function evaluateKubernetes(
  cluster: Cluster,
  view: KubernetesView,
  baseline: HealthBaseline | null,
): HealthReading {
  const before = baseline?.kubernetes[cluster.name];
  if (baseline !== null && before === undefined) return { kind: "healthy" };
  switch (view.kind) {
    case "absent":
      return before === undefined
        ? { kind: "healthy" }
        : { kind: "not-measured", why: say.apiServer(cluster.name, "kubectl is no longer available") };
    case "not-measured":
      return { kind: "not-measured", why: say.apiServer(cluster.name, view.why) };
    case "seen":
      break;
  }
  const gone = before?.known?.filter((name) => !view.nodes.includes(name)) ?? [];
  const nodes = [...gone, ...view.unreadyNodes].filter((name) => before?.nodes.includes(name) !== true);
  // Without a baseline it is unknown which pods ran before.
  const pods = before === undefined ? [] : findHarmed(view.pods, before);
  const what = [
    ...(nodes.length === 0 ? [] : [say.nodes(cluster.name, say.named(nodes))]),
    ...(pods.length === 0 ? [] : [say.pods(cluster.name, say.named(pods))]),
    ...findStrayAddresses(view.addresses, before?.addresses),
  ];
  return what.length === 0
    ? { kind: "healthy", lagSeconds: NODE_MONITOR_SECONDS }
    : { kind: "unhealthy", what };
}

/** A kubelet without `--node-ip` takes the first address of its interface, which may be a virtual one. */
function findStrayAddresses(
  now: Unready["addresses"] = {},
  allowed: Unready["addresses"] = {},
): readonly string[] {
  return Object.entries(now).flatMap(([node, [first]]) =>
    first === undefined || allowed[node]?.includes(first) !== false ? [] : say.strayAddress(node, first),
  );
}

/** The newly unhealthy pods of controllers that have fewer healthy ones than before. A controller that was only scaled down has none. */
function findHarmed(pods: readonly PodHealth[], { well, pods: excused }: Unready): readonly string[] {
  const now = countWell(pods);
  return pods
    .filter(({ name, isWell }) => !isWell && !excused.includes(name))
    .filter(({ controller }) => well === undefined || (now[controller] ?? 0) < (well[controller] ?? 0))
    .map(({ name }) => name);
}
