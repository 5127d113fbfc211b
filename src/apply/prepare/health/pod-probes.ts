import { LONGEST_WATCH_SECONDS, type PodBeat } from "#apply/engine/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";

const NAMED_PORTS = ".spec..ports[?(@.name)]";
const PROBE =
  "{.periodSeconds},{.timeoutSeconds},{.failureThreshold},{.httpGet.scheme},{.httpGet.port},{.httpGet.host}{.httpGet.httpHeaders[0].name},{.httpGet.path}";

/** What kubectl prints of a pod, for `parsePod`. No free text, such as any owner's kind, comes before the address: it may have tabs. */
export const POD_FIELDS = [
  "{.metadata.uid}",
  "{.metadata.namespace}/{.metadata.name}",
  ["Job", "Node"].map((kind) => `{.metadata.ownerReferences[?(@.kind=="${kind}")].kind}`).join(""),
  '{.status.conditions[?(@.type=="Ready")].status}',
  "{.status.containerStatuses[*].restartCount}",
  "{.status.podIP}",
  `{${NAMED_PORTS}.name}`,
  `{${NAMED_PORTS}.containerPort}`,
]
  .join('{"\\t"}')
  .concat(...["readinessProbe", "livenessProbe"].map((kind) => `{range .spec..${kind}}{"\\t"}${PROBE}{end}`));

interface Probe {
  /** Within this time, a failure shows. */
  readonly seconds: number;
  readonly timeoutSeconds: number;
  /** Null unless it is a plain HTTP request to the pod's address. */
  readonly url: string | null;
}

/** A ready pod. */
export interface ProbedPod extends Pick<PodBeat, "name" | "failures"> {
  readonly id: string;
  /** Static pods are the control plane, which answers the run itself. */
  readonly isStatic: boolean;
  readonly probes: readonly Probe[];
}

/**
 * From this many events on, a pod's next failed probe may cause none. A kubelet sends 25 events about a pod, and then
 * only one in five minutes (client-go, events_cache.go). The limit here is lower, because the pod's start uses up some.
 */
const THROTTLED_FROM = 20;

/**
 * Null for a pod that is not ready, which the health check judges, and for that of a Job. A probe is left out if it could not fail often
 * enough to count within the longest wait.
 *
 * @param failedProbes the number of its `Unhealthy` events, by the pod's uid.
 */
export function parsePod(
  row: readonly string[],
  failedProbes: ReadonlyMap<string, number>,
): ProbedPod | null {
  const [id = "", name = "", owner, ready, restarts = "", ip = "", names = "", numbers = "", ...rest] = row;
  if (ready !== "True" || owner === "Job") return null;
  const failed = failedProbes.get(id) ?? 0;
  const probes = rest.flatMap((text) => {
    const [period = 0, timeoutSeconds = 0, threshold = 1] = text.split(",", 3).map(Number);
    const [scheme = "", port = "", extras, ...path] = text.split(",").slice(3);
    if ((threshold - 1) * period >= LONGEST_WATCH_SECONDS) return [];
    const number = /^\d+$/.test(port) ? port : numbers.split(" ")[names.split(" ").indexOf(port)];
    const isPlain = /^HTTPS?$/.test(scheme) && extras === "" && Boolean(number) && parseIp(ip) !== null;
    const address = `${scheme.toLowerCase()}://${ip.includes(":") ? `[${ip}]` : ip}:${number}`;
    return {
      // Without events, only the pod's status tells.
      seconds: period * (failed < THROTTLED_FROM ? 1 : threshold) + timeoutSeconds,
      timeoutSeconds,
      url: isPlain ? `${address}/${path.join().replace(/^\//, "")}` : null,
    };
  });
  const failures = restarts.split(" ").reduce((sum, count) => sum + Number(count), failed);
  return { id, name, failures, isStatic: owner === "Node", probes };
}

/** A probe that runs this often costs no extra time, because the wait for the nodes' Leases takes as long. */
const USUAL_SECONDS = 11;

const MOST_SENT = 32;

/** Takes pairs of a timeout and a URL. Like a kubelet, it accepts any certificate. A redirect is left to the kubelet, which follows it. */
const SEND_SCRIPT = `
${TOOL_PATH}
while [ $# -gt 0 ] && status=$(curl -q -gks --noproxy '*' -o /dev/null -w '%{http_code}' -m "$1" "$2"); do
  case $status in 2??) echo passed ;; *) break ;; esac
  shift 2
done
`;

const SEND_MS = 20_000;

/**
 * Sends the rare HTTP probes from a server, so that the run need not wait for their kubelets to do it.
 *
 * The rarest goes first, and the first one that cannot be sent or that fails ends the list. A failure proves nothing,
 * since a network policy may admit only the kubelet. The run must then wait for the kubelet to send that probe, and all
 * more frequent ones will have run by that time too.
 *
 * @returns those that have passed.
 */
export async function sendRareProbes(
  sessionOf: SessionOf,
  host: HostId,
  pods: readonly ProbedPod[],
): Promise<ReadonlySet<Probe>> {
  const rare = pods
    .flatMap(({ isStatic, probes }) => (isStatic ? [] : probes))
    .filter(({ seconds }) => seconds > USUAL_SECONDS)
    .sort((one, other) => other.seconds - one.seconds);
  const awaited = rare.find(({ url }) => url === null)?.seconds ?? 0;
  const sent = rare.filter(({ seconds }) => seconds > awaited).slice(0, MOST_SENT);
  if (sent.length === 0) return new Set();
  const words = sent.flatMap(({ timeoutSeconds, url }) => [String(timeoutSeconds), String(url)]);
  const answer = await askHost(sessionOf, host, { script: SEND_SCRIPT, words, timeoutMs: SEND_MS });
  return new Set(sent.slice(0, answer.ok ? (answer.value.stdout.match(/^passed$/gm)?.length ?? 0) : 0));
}

/** What the engine needs of a pod, some of whose probes have just passed. */
export function beatOf({ name, failures, isStatic, probes }: ProbedPod, passed: ReadonlySet<Probe>): PodBeat {
  const slowest = (some: readonly Probe[]): number => Math.max(0, ...some.map(({ seconds }) => seconds));
  const dueSeconds = isStatic ? 0 : slowest(probes.filter((probe) => !passed.has(probe)));
  return { name, failures, seconds: slowest(probes), dueSeconds };
}
