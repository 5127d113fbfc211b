import {
  type Flow,
  findNodeLink,
  findPodBridgeMtu,
  findPodMtu,
  type Host,
  type HostId,
  type KeptMtus,
  linkOf,
  ownerOfLink,
  plannedPodMtu,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Strategy } from "#plan/search/index.js";

/** Whether the pods that run now go on running, or all are recreated before the cluster is used again. */
export type PodLife = "running" | "recreated";

/** Only a plan that stops the whole cluster may count on new pods; it declares that as a gap. */
export function podLifeUnder(strategies: readonly Strategy[]): PodLife {
  return strategies.every((strategy) => strategy === "full-stop") ? "recreated" : "running";
}

/**
 * The MTU of a node's pods throughout a change. They keep it whatever happens to the node's links; new pods get the bridge's MTU. Pods
 * that the plan resizes count with the smaller MTU: while they have the larger one, the node's own packets are as large.
 */
export function podMtuOf({ stages }: StagedHost, life: PodLife): number | null {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return null;
  const planned = stages.flatMap((stage) => plannedPodMtu(stage) ?? []);
  if (planned.length > 0) return Math.min(...planned);
  const [old, next] = [findPodBridgeMtu(first), findPodBridgeMtu(last)];
  return life === "recreated" && old !== null && next !== null && next < old ? next : findPodMtu(first);
}

/**
 * The flows that represent pod traffic: from the node to other hosts, and to the address of another node that is routed like its pods.
 * They are checked only if they could do worse than the node's own full-size packets: some MTU shrinks, or the node's is smaller than
 * its pods'.
 */
export function buildPodMtusOf(
  staged: readonly StagedHost[],
  podMtus: ReadonlyMap<HostId, number>,
): (flow: Flow) => KeptMtus | null {
  const nodes = staged.filter(({ id }) => podMtus.has(id));
  const shrinks = nodes.length > 0 && staged.some(hasShrinkingLink);
  const atRisk = new Set(
    nodes.flatMap((node) => (shrinks || isNarrow(node, podMtus.get(node.id) ?? 0) ? node.id : [])),
  );
  if (atRisk.size === 0) return () => null;
  const behind = new Map(
    nodes.flatMap(({ id, stages }) => stages.flatMap(podSideAddresses).map((ip) => [ip, id])),
  );
  const owned = new Set(
    staged.flatMap(({ stages }) => stages.flatMap(({ addresses }) => addresses.map(({ ip }) => ip))),
  );
  return ({ from, to }) => {
    const [own, far] = [podMtus.get(from), behind.get(to)];
    if (own === undefined || !atRisk.has(from) || !owned.has(to) || far === from) return null;
    return { from: own, to: far === undefined ? null : (podMtus.get(far) ?? null) };
  };
}

function hasShrinkingLink({ stages: [first, ...later] }: StagedHost): boolean {
  return later.some(
    ({ links }) =>
      first !== undefined &&
      links !== first.links &&
      links.some(({ name, mtu }) => mtu < (linkOf(first, name)?.mtu ?? 0)),
  );
}

function isNarrow({ stages }: StagedHost, podMtu: number): boolean {
  return stages.some((stage) => (findNodeLink(stage)?.mtu || podMtu) < podMtu);
}

/** The node's addresses on the pod bridge or tunnel or, if the model has neither, on the interface that pods use. */
function podSideAddresses(node: Host): readonly Ip[] {
  const laid = node.addresses.filter(({ link }) => {
    const own = linkOf(node, link);
    return own !== null && own.type.kind !== "dummy" && ownerOfLink(own) === "pod network";
  });
  const name = laid.length > 0 ? null : findNodeLink(node)?.name;
  return [...laid, ...node.addresses.filter(({ link }) => link === name)].map(({ ip }) => ip);
}
