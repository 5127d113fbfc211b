import { type HostId, networksOf, roleOf, type StagedHost } from "#model/index.js";
import { type ClusterNode, podNetworkPortsOn } from "#model/nodes/index.js";
import { classifyWithMain, type FleetClasses, labelClasses } from "#simulate/dataplane/index.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { namedBy, prefixesOf } from "./invariants.js";
import type { QuorumFlows } from "./quorum-flows.js";

/** The classes of the change. A host's target state counts as an extra stage if it differs from the last one. */
export function classifyChange(
  change: ChangeToRate,
  staged: readonly StagedHost[],
  reaches: ReadonlySet<HostId>,
  { nodes, quorums }: { nodes: ReadonlyMap<HostId, ClusterNode> | null; quorums: QuorumFlows },
): FleetClasses {
  const { before, after, clusters, invariants, operator, sshPorts = new Map(), changes, unlike } = change;
  const operationsOf = new Map(changes.map(({ host, operations }) => [host, operations]));
  const withTarget = staged.map(({ id, stages }) => {
    const target = after.hosts.get(id);
    const isEnd = target === undefined || reaches.has(id);
    const way = { operations: operationsOf.get(id) ?? [], left: [], starts: [] };
    return { id, stages: isEnd ? stages : [...stages, target], way };
  });
  const parts = staged.map((host): [HostId, string] => {
    const own = unlike?.has(host.id) === true ? host.id : "";
    const isMember = clusters.some((cluster) => roleOf(cluster, host.id) !== null);
    const part = [own, isMember ? "member" : "", host.id === operator ? "operator" : ""].join(" ");
    const node = nodes?.get(host.id);
    const ports = node === undefined ? [] : podNetworkPortsOn(node.host).map(({ number }) => number);
    return [
      host.id,
      `${namedBy(invariants, host)} ${part} ${node?.cluster} ${node?.isServer} ${ports.join()} ${sshPorts.get(host.id)}${quorums.labelOf(host.id)}`,
    ];
  });
  const ofClusters = clusters.flatMap((cluster) => [
    ...networksOf(cluster, "podCidr"),
    ...networksOf(cluster, "serviceCidr"),
  ]);
  const special = [...prefixesOf(invariants), ...ofClusters];
  const classes = classifyWithMain(
    withTarget,
    before.segments,
    [...sshPorts.values(), ...quorums.ports],
    special,
  );
  return labelClasses(classes, staged, new Map(parts));
}
