import { parseIPv6 } from "#model/ip/index.js";
import { AGENT_LABEL_KEYS, NETWORK_AGENTS, type PodLabel } from "#model/software/index.js";
/** The cluster's view of a node. A list is empty if the node has no such annotation. */
export interface KubeNode {
  readonly name: string;
  readonly isReady: boolean;
  readonly internal: readonly string[];
  /** `k3s.io/internal-ip`. */
  readonly annotated: readonly string[];
  /** flannel's `public-ip` and `public-ipv6`. */
  readonly announced: readonly string[];
  /** flannel's `backend-type`. */
  readonly backend: readonly string[];
  /** The address that Calico has found; null without that annotation. */
  readonly detected: string | null;
  /** `etcd.k3s.cattle.io/node-address`. */
  readonly member: readonly string[];
  readonly hasApiServer: boolean;
  /** What its API server may advertise in place of the node's address: `advertise-address` and `node-external-ip`. */
  readonly advertised: readonly string[];
  readonly isCordoned: boolean;
  /** The run whose mark it bears. */
  readonly cordonedBy: string | null;
  /** When its Lease was renewed, by its own clock: only good to be compared with itself. */
  readonly heartbeat: string | null;
}

/** All nodes, and the addresses behind the service `kubernetes`. */
export interface KubeNodes {
  readonly nodes: readonly KubeNode[];
  readonly endpoints: readonly string[];
}

/** What the cluster knows of a pod. */
export interface KubePod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly state: "ready" | "unready" | "leaving" | "succeeded" | "failed";
  /** Its addresses, if it is on the host network. */
  readonly hostAddresses: readonly string[];
  /** It is on the host network, or has its node's address in its environment. */
  readonly usesNodeAddress: boolean;
  /** How long it may take to stop. */
  readonly graceSeconds: number;
  /** How long it took to become ready; 0 if unknown. */
  readonly startSeconds: number;
  readonly controller: { readonly kind: string; readonly uid: string } | null;
  /** The mirror of a static pod: evicting it does nothing to the pod. */
  readonly isMirror: boolean;
  /** The label `k8s-app`. */
  readonly app: string;
  /** The label that marks it as an agent of a pod network. */
  readonly agent: PodLabel | null;
  readonly isServiceLb: boolean;
  readonly hasEmptyDir: boolean;
}

/** Reads the answer to `kube nodes`. */
export function parseNodes(text: string): KubeNodes {
  const leases = new Map(rowsOf(text, "lease").map(([name, renewed]) => [name, renewed]));
  const nodes = rowsOf(text, "node").map((row): KubeNode => {
    const [name = "", ready, internal, external, annotated, announced, member, ...rest] = row;
    const [controlPlane, unschedulable, mark, args = "", backend, announcedIpv6, detected] = rest;
    return {
      name,
      isReady: ready === "True",
      internal: listOf(internal),
      annotated: listOf(annotated),
      announced: [...listOf(announced), ...listOf(announcedIpv6)],
      backend: listOf(backend),
      detected: detected?.split("/")[0] || null,
      member: listOf(member),
      hasApiServer: controlPlane === "true",
      advertised: [...(args.match(/(?<=advertise-address(?:=|","))[\da-f.:]+/g) ?? []), ...listOf(external)],
      isCordoned: unschedulable === "true",
      cordonedBy: mark || null,
      heartbeat: leases.get(name) || null,
    };
  });
  return { nodes, endpoints: rowsOf(text, "endpoints").flatMap(([addresses]) => listOf(addresses)) };
}

/** Reads the answer to `kube pods`. */
export function parsePods(text: string): readonly KubePod[] {
  return rowsOf(text, "pod").map(parsePod);
}

function parsePod(row: readonly string[]): KubePod {
  const [namespace = "", name = "", uid = "", node = "", phase, ready, deleted, ...rest] = row;
  const [hostNetwork, addresses, kind, owner = "", mirror, app = "", service, emptyDirs, ...more] = rest;
  const [variables, initVariables, grace, started = "", readySince = "", ...values] = more;
  const labels = [`k8s-app=${app}`, ...AGENT_LABEL_KEYS.map((key, at) => `${key}=${values[at] ?? ""}`)];
  return {
    namespace,
    name,
    uid,
    node,
    state: deleted ? "leaving" : stateOf(phase, ready),
    hostAddresses: hostNetwork === "true" ? listOf(addresses) : [],
    usesNodeAddress: hostNetwork === "true" || `${variables} ${initVariables}`.includes("status.hostIP"),
    graceSeconds: Number(grace) || 0,
    startSeconds: (ready === "True" && (Date.parse(readySince) - Date.parse(started)) / 1000) || 0,
    controller: kind ? { kind, uid: owner } : null,
    isMirror: Boolean(mirror),
    app,
    agent: NETWORK_AGENTS.find((label) => labels.includes(label)) ?? null,
    isServiceLb: Boolean(service),
    hasEmptyDir: Boolean(emptyDirs),
  };
}

function stateOf(phase: string | undefined, ready: string | undefined): KubePod["state"] {
  if (phase === "Succeeded") return "succeeded";
  if (phase === "Failed") return "failed";
  return ready === "True" ? "ready" : "unready";
}

function rowsOf(text: string, kind: string): readonly (readonly string[])[] {
  return text
    .split("\n")
    .map((line) => line.split("\t"))
    .flatMap(([first, ...fields]) => (first === kind ? [fields] : []));
}

function listOf(field = ""): readonly string[] {
  return field
    .split(/[ ,]/)
    .filter((word) => word !== "")
    .map((word) => parseIPv6(word) ?? word);
}
