import { NETWORK_AGENTS } from "#model/software/index.js";
import { notesIn } from "../journal/where-it-stood.js";
import { note, type RunContext } from "../rounds/context.js";
import { type BatchSide, type ClusterBatch, isMove, type NodeRestart } from "../terms/cluster-batch.js";
import { askNodes, askPods } from "./ask-cluster.js";
import { hasEnded } from "./evict.js";
import { findNode } from "./find-node.js";
import { type KubePod, parseNodes, parsePods } from "./parse-objects.js";

/** The static pods that the move itself restarts. */
const CONTROL_PLANE = /^(?:etcd|kube-(?:apiserver|controller-manager|scheduler))-/;

/** A node that has left the address `from` for that of one side of its phase. */
export interface MovedNode {
  readonly node: string;
  readonly from: string;
  readonly side: BatchSide;
}

/** Notes which pods began with their node's original address, so that a rollback can spare them. Without an answer, it spares none. */
export async function noteOriginalPods(run: RunContext, batch: ClusterBatch): Promise<void> {
  const moves = batch.restarts.filter(isMove);
  const cluster = moves.length === 0 ? null : await askNodes(run, batch);
  if (!cluster?.ok || cluster.value === null) return;
  const { nodes } = cluster.value;
  const pods = await askPods(run, batch);
  if (!pods.ok) return;
  for (const { name } of moves.flatMap((move) => findNode(nodes, move) ?? []))
    await notePods(run, name, "start", boundTo(name, pods.value));
}

/**
 * The pods that may have kept their node's former address, in the order of their eviction. Their status does not tell: a kubelet that
 * starts writes the Node's address there (pkg/kubelet/kubelet_pods.go, generateAPIPodStatus). So the journal keeps the UIDs of those that
 * exist when the node has arrived.
 */
export async function findStalePods(
  run: RunContext,
  { node, from, side }: MovedNode,
  pods: readonly KubePod[],
): Promise<readonly KubePod[]> {
  const bound = boundTo(node, pods);
  const present = notedPods(run, node, side) ?? (await notePods(run, node, side, bound));
  const original = notedPods(run, node, "start") ?? [];
  const isStale = (pod: KubePod): boolean => {
    if (pod.isMirror && pod.namespace === "kube-system" && CONTROL_PLANE.test(pod.name)) return false;
    if (pod.hostAddresses.includes(from)) return true;
    if (pod.isMirror) return side === "after" && original.includes(pod.uid);
    const isSpared = side === "before" && original.includes(pod.uid) && !isOfNetwork(pod);
    return present.includes(pod.uid) && !isSpared;
  };
  return bound.filter(isStale).toSorted((one, other) => rankOf(one) - rankOf(other));
}

/**
 * The pods with an `emptyDir` that are evicted from nodes that move or are drained, by the answers to `kube nodes` and `kube pods`. A
 * DaemonSet's are made for that. So are those of the add-ons in `kube-system`, such as metrics-server, which only a drain meets.
 */
export function findLosingPods(
  nodes: string,
  pods: string,
  { moved, drained }: Readonly<Record<"moved" | "drained", readonly NodeRestart[]>>,
): readonly KubePod[] {
  const [known, all] = [parseNodes(nodes).nodes, parsePods(pods)];
  const namesOf = (restarts: readonly NodeRestart[]): readonly string[] =>
    restarts.flatMap((restart) => findNode(known, restart)?.name ?? []);
  const emptied = namesOf(drained);
  const evicted = new Set([
    ...namesOf(moved).flatMap((name) => boundTo(name, all)),
    ...all.filter((pod) => emptied.includes(pod.node) && !hasEnded(pod) && pod.namespace !== "kube-system"),
  ]);
  return [...evicted].filter(
    ({ hasEmptyDir, isMirror, controller }) =>
      hasEmptyDir && !isMirror && controller !== null && controller.kind !== "DaemonSet",
  );
}

function boundTo(node: string, pods: readonly KubePod[]): readonly KubePod[] {
  return pods.filter(
    (pod) => pod.node === node && !hasEnded(pod) && (pod.usesNodeAddress || isOfNetwork(pod)),
  );
}

function isOfNetwork(pod: KubePod): boolean {
  return pod.isServiceLb || pod.agent !== null;
}

type Moment = "start" | BatchSide;

function notedPods(run: RunContext, node: string, at: Moment): readonly string[] | undefined {
  const notes = notesIn(run.ports.journal.entries(), "pods-seen");
  return notes.findLast((each) => each.node === node && each.at === at)?.uids;
}

async function notePods(
  run: RunContext,
  node: string,
  at: Moment,
  pods: readonly KubePod[],
): Promise<readonly string[]> {
  const uids = pods.map(({ uid }) => uid);
  const detail = `Pods that use the address of \`${node}\`: ${uids.length}`;
  await note(run, "pods-seen", detail, { kind: "pods-seen", node, at, uids });
  return uids;
}

/** The pod network first, since every other new pod may need it. */
function rankOf(pod: KubePod): number {
  if (pod.agent !== null) return NETWORK_AGENTS.indexOf(pod.agent);
  return NETWORK_AGENTS.length + (pod.isServiceLb ? 1 : 0);
}
