import { ASK_KUBECTL } from "#hosts/discover/index.js";
import { askAsRoot, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";

/** What the API server says; `absent`: the host has no kubectl. */
export type KubernetesView =
  | {
      readonly kind: "seen";
      /** All nodes. */
      readonly nodes: readonly string[];
      /** The internal addresses of each node. */
      readonly addresses?: Readonly<Record<string, readonly string[]>>;
      /** Nodes that are not `Ready`. */
      readonly unreadyNodes: readonly string[];
      /** Without those of Jobs, which come, fail and go by themselves. */
      readonly pods: readonly PodHealth[];
    }
  | { readonly kind: "absent" }
  | { readonly kind: "not-measured"; readonly why: string };

/** The health of one pod. */
export interface PodHealth {
  /** `namespace/name`. */
  readonly name: string;
  /** What stays when the pod is replaced, as `namespace/Kind/name`. A static or unmanaged pod stands for itself. */
  readonly controller: string;
  /** Running with all containers ready, or successfully completed. */
  readonly isWell: boolean;
  /** Missing until it is scheduled. */
  readonly node?: string;
}

const OWNER = ".metadata.ownerReferences[?(@.controller==true)]";

/** Names and states only: API objects contain more than is needed here. */
const KUBERNETES_SCRIPT = `
${TOOL_PATH}
${ASK_KUBECTL}
can_ask || { echo absent; exit 0; }
nodes=$(ask get nodes -o 'jsonpath={range .items[*]}node {.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}at {.metadata.name} {.status.addresses[?(@.type=="InternalIP")].address}{"\\n"}{end}' ) || { echo failed; exit 0; }
pods=$(ask get pods -A -o 'jsonpath={range .items[*]}pod {.metadata.namespace}/{.metadata.name}/{${OWNER}.kind}/{${OWNER}.name}/{.metadata.labels.pod-template-hash}/{.spec.nodeName} {.status.phase} {.status.containerStatuses[*].ready}{"\\n"}{end}' ) || { echo failed; exit 0; }
printf 'seen\\n%s\\n%s\\n' "$nodes" "$pods"
`;

/** The nodes and pods. */
export const KUBERNETES_READING: RootReading = { name: "kubernetes", script: () => KUBERNETES_SCRIPT };

const KUBERNETES_MS = 25_000;

/** Asks the API server through a host's kubectl. Never throws. */
export async function askKubernetes(sessionOf: SessionOf, host: HostId): Promise<KubernetesView> {
  const answer = await askAsRoot(sessionOf, host, KUBERNETES_READING, { timeoutMs: KUBERNETES_MS });
  if (!answer.ok) return { kind: "not-measured", why: answer.error.why };
  return parseKubernetes(answer.value.stdout);
}

/** Parses the host's output. Pure. */
export function parseKubernetes(stdout: string): KubernetesView {
  const [head = "", ...lines] = stdout.trim().split("\n");
  if (head === "absent") return { kind: "absent" };
  if (head !== "seen") return { kind: "not-measured", why: "kubectl got no response from the API server" };
  const words = lines.map((line) => line.trim().split(/\s+/));
  const addresses = words.flatMap(([kind, name = "", ...own]) =>
    kind === "at" ? [[name, own] as const] : [],
  );
  return {
    kind: "seen",
    ...(addresses.length > 0 && { addresses: Object.fromEntries(addresses) }),
    nodes: words.flatMap(([kind, name = ""]) => (kind === "node" ? [name] : [])),
    unreadyNodes: words.flatMap(([kind, name = "", ready]) =>
      kind === "node" && ready !== "True" ? [name] : [],
    ),
    pods: words.flatMap(([kind, ...fields]) => (kind === "pod" ? (parsePod(fields) ?? []) : [])),
  };
}

function parsePod([path = "", phase, ...ready]: readonly string[]): PodHealth | null {
  const [namespace, pod, kind, owner = "", hash, node] = path.split("/");
  if (kind === "Job") return null;
  const name = `${namespace}/${pod}`;
  const isWell = phase === "Succeeded" || (phase === "Running" && ready.every((word) => word === "true"));
  const health = { name, isWell, ...(node && { node }) };
  if (!kind || kind === "Node") return { ...health, controller: name };
  // Each revision of a Deployment is a ReplicaSet with the Deployment's name and that hash.
  return { ...health, controller: `${namespace}/${kind}/${hash ? owner.replace(`-${hash}`, "") : owner}` };
}

/** How many healthy pods each controller has. */
export function countWell(pods: readonly PodHealth[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { controller, isWell } of pods) counts[controller] = (counts[controller] ?? 0) + Number(isWell);
  return counts;
}
