import type { Heartbeats } from "#apply/engine/index.js";
import { ASK_KUBECTL } from "#hosts/discover/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import type { HealthBaseline } from "./baseline.js";

const ofProbes = (key: string): string => `{.spec..readinessProbe.${key}} {.spec..livenessProbe.${key}}`;

/** The kubelet reports every failed probe as an `Unhealthy` event (pkg/kubelet/prober/prober.go), long before the pod is unready. */
const SCRIPT = `
${TOOL_PATH}
${ASK_KUBECTL}
list() { fields=$1; shift; ask get "$@" -o "jsonpath={range .items[*]}$fields"'{"\\n"}{end}'; }
list 'lease,{.metadata.name},{.spec.renewTime}' leases.coordination.k8s.io -n kube-node-lease &&
  list 'pod,{.metadata.ownerReferences[*].kind},${ofProbes("periodSeconds")},${ofProbes("timeoutSeconds")}' pods -A &&
  list 'failed,{.involvedObject.uid},{.count}' events -A --field-selector reason=Unhealthy &&
  echo complete
`;

type Servers = readonly { readonly host: HostId }[];

const TIMEOUT_MS = 30_000;

/** A kubelet sends 25 events about a pod, some of them at its start, and then one in five minutes (client-go, events_cache.go). */
const THROTTLED_FROM = 20;

/**
 * Reads the heartbeats of the nodes that were ready before the run, in the clusters whose API answered then. Null if some cannot be read
 * or relied on. Never throws.
 */
export async function askHeartbeats(
  sessionOf: SessionOf,
  clusters: readonly { readonly name: string; readonly servers: Servers }[],
  baseline: Pick<HealthBaseline, "kubernetes"> | null,
): Promise<Heartbeats | null> {
  if (baseline === null) return null;
  const renewals: string[] = [];
  const failedProbes = new Map<string, number>();
  let probeSeconds = 0;
  for (const { name, servers } of clusters) {
    const before = baseline.kubernetes[name];
    if (before === undefined) continue;
    const rowsOf = await askServers(sessionOf, servers);
    if (rowsOf === null || before.known === undefined) return null;
    const leases = new Map(rowsOf("lease").map(([node, time]) => [node, time]));
    const ready = before.known.filter((node) => !before.nodes.includes(node));
    renewals.push(...ready.map((node) => leases.get(node) ?? ""));
    probeSeconds = rowsOf("pod").reduce((most, row) => Math.max(most, probeSecondsOf(row)), probeSeconds);
    addFailures(failedProbes, rowsOf("failed"));
  }
  const isThrottled = [...failedProbes.values()].some((count) => count >= THROTTLED_FROM);
  return isThrottled || renewals.includes("") ? null : { renewals, failedProbes, probeSeconds };
}

type Row = readonly string[];

async function askServers(
  sessionOf: SessionOf,
  servers: Servers,
): Promise<((kind: string) => readonly Row[]) | null> {
  for (const { host } of servers) {
    const answer = await askHost(sessionOf, host, { script: SCRIPT, words: [], timeoutMs: TIMEOUT_MS });
    const lines = answer.ok ? answer.value.stdout.split("\n") : [];
    if (lines.includes("complete"))
      return (kind) =>
        lines.filter((line) => line.startsWith(`${kind},`)).map((line) => line.split(",").slice(1));
  }
  return null;
}

/** Jobs never count. Static pods are the control plane, which answers the run itself. */
function probeSecondsOf([owner, ...lists]: Row): number {
  if (owner === "Job" || owner === "Node") return 0;
  return lists.reduce((sum, list) => sum + Math.max(...list.split(" ").map(Number)), 0);
}

function addFailures(counts: Map<string, number>, rows: readonly Row[]): void {
  for (const [pod = "", count] of rows) counts.set(pod, (counts.get(pod) ?? 0) + (Number(count) || 1));
}
