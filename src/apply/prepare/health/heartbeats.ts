import { randomUUID } from "node:crypto";
import type { Heartbeats } from "#apply/engine/index.js";
import { ASK_KUBECTL } from "#hosts/discover/index.js";
import {
  askAsRoot,
  askHost,
  inParallel,
  type RootReading,
  type SessionOf,
  TOOL_PATH,
} from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import type { HealthBaseline, Unready } from "./baseline.js";
import { beatOf, POD_FIELDS, parsePod, sendRareProbes } from "./pod-probes.js";

/**
 * The kubelet reports every failed probe as an `Unhealthy` event (pkg/kubelet/prober/prober.go), long before the pod is unready. Each row
 * ends with the argument, because the path of a probe may be any text: a line in it must not pass for a pod at another address.
 */
const SCRIPT = `
${TOOL_PATH}
${ASK_KUBECTL}
mark=$1
list() { fields=$1; shift; ask get "$@" -o "jsonpath={range .items[*]}$fields$mark"'{"\\n"}{end}'; }
list 'lease{"\\t"}{.metadata.name}{"\\t"}{.spec.renewTime}' leases.coordination.k8s.io -n kube-node-lease &&
  list 'pod{"\\t"}${POD_FIELDS}' pods -A &&
  list 'failed{"\\t"}{.involvedObject.uid}{"\\t"}{.count}' events -A --field-selector reason=Unhealthy &&
  echo "complete$mark"
`;

/** Takes a UUID. */
export const HEARTBEATS_READING: RootReading = {
  name: "heartbeats",
  script: () => SCRIPT,
  takes: { characters: "0-9a-f-", most: 1 },
};

/** k3s is ready before its flannel, and the old routes work until then. flannel writes this file once it has set up its network. */
const FLANNEL_SCRIPT = `
${TOOL_PATH}
written=$(stat -c %Y /run/flannel/subnet.env) || exit 0
began=$(TZ=UTC systemctl show --value -p ExecMainStartTimestamp "$1")
if [ -n "$began" ] && [ "$written" -lt "$(date -d "$began" +%s)" ]; then echo starting; fi
`;

type Members = readonly { readonly host: HostId }[];

/** Whose heartbeats to read. */
export interface HeartbeatRequest {
  readonly sessionOf: SessionOf;
  readonly clusters: readonly { readonly name: string; readonly servers: Members }[];
  readonly baseline: Pick<HealthBaseline, "kubernetes" | "units"> | null;
  /** The hosts whose node may start in the run. */
  readonly started: readonly HostId[];
}

const TIMEOUT_MS = 30_000;
const AT_ONCE = 16;

/**
 * Reads the heartbeats of the nodes that were ready before the run, in the clusters whose API answered then. Null if some cannot be read.
 * Never throws.
 */
export async function askHeartbeats(
  { sessionOf, clusters, baseline, started }: HeartbeatRequest,
  { sendsProbes }: { readonly sendsProbes: boolean },
): Promise<Heartbeats | null> {
  if (baseline === null) return null;
  const read: Omit<Heartbeats, "starting">[] = [];
  for (const { name, servers } of clusters) {
    const before = baseline.kubernetes[name];
    const own = before && (await askCluster(sessionOf, servers, before, sendsProbes));
    if (own === null) return null;
    // Two clusters may have nodes of the same name.
    const prefix = read.length === 0 ? "" : `${name}/`;
    if (own)
      read.push({
        ...own,
        renewals: new Map([...own.renewals].map(([node, time]) => [prefix + node, time])),
      });
  }
  return {
    renewals: new Map(read.flatMap(({ renewals }) => [...renewals])),
    pods: new Map(read.flatMap(({ pods }) => [...pods])),
    starting: read.length === 0 ? [] : await findStarting(sessionOf, started, baseline.units),
  };
}

async function askCluster(
  sessionOf: SessionOf,
  servers: Members,
  { known, nodes: unready }: Unready,
  sendsProbes: boolean,
): Promise<Omit<Heartbeats, "starting"> | null> {
  const answer = await askServers(sessionOf, servers);
  if (answer === null || known === undefined) return null;
  const { host, rowsOf } = answer;
  const leases = new Map(rowsOf("lease").map(([node, time]) => [node, time]));
  const renewals = new Map(
    known.filter((node) => !unready.includes(node)).map((node) => [node, leases.get(node) ?? ""]),
  );
  if ([...renewals.values()].includes("")) return null;
  const failed = countFailures(rowsOf("failed"));
  const ready = rowsOf("pod").flatMap((row) => parsePod(row, failed) ?? []);
  const passed = await sendRareProbes(sessionOf, host, sendsProbes ? ready : []);
  return { renewals, pods: new Map(ready.map((pod) => [pod.id, beatOf(pod, passed)])) };
}

type Row = readonly string[];

async function askServers(
  sessionOf: SessionOf,
  servers: Members,
): Promise<{ readonly host: HostId; readonly rowsOf: (kind: string) => readonly Row[] } | null> {
  const mark = randomUUID();
  for (const { host } of servers) {
    const answer = await askAsRoot(sessionOf, host, HEARTBEATS_READING, {
      words: [mark],
      timeoutMs: TIMEOUT_MS,
    });
    const lines = answer.ok ? answer.value.stdout.split(`${mark}\n`) : [];
    const rowsOf = (kind: string): readonly Row[] =>
      lines.filter((line) => line.startsWith(`${kind}\t`)).map((line) => line.split("\t").slice(1));
    if (lines.includes("complete")) return { host, rowsOf };
  }
  return null;
}

function countFailures(rows: readonly Row[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const [pod = "", count] of rows) counts.set(pod, (counts.get(pod) ?? 0) + (Number(count) || 1));
  return counts;
}

/** Other distributions have their pod network in pods. A host that does not answer is left to the health check. */
async function findStarting(
  sessionOf: SessionOf,
  hosts: readonly HostId[],
  units: HealthBaseline["units"],
): Promise<readonly HostId[]> {
  const found = await inParallel(hosts, AT_ONCE, async (host) => {
    const unit = units[host]?.find((name) => name.startsWith("k3s"));
    if (unit === undefined) return [];
    const answer = await askHost(sessionOf, host, {
      script: FLANNEL_SCRIPT,
      words: [unit],
      timeoutMs: TIMEOUT_MS,
    });
    return answer.ok && answer.value.stdout.includes("starting") ? [host] : [];
  });
  return found.flat();
}
