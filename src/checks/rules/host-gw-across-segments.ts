import { isOneSegment } from "../facts/cluster-network.js";
import { type ClusterView, clustersOf } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The cluster uses flannel's `host-gw`, but its nodes do not share a segment. Routers in between have no routes
 * to the pods.
 *
 * **Fix:** Put the nodes on one segment, or use `vxlan`.
 */
export const hostGwAcrossSegments = defineRule({
  name: "host-gw-across-segments",
  harm: "breaks",
  title: "host-gw needs all nodes on one segment",
  explanation:
    "flannel's host-gw backend routes each pod subnet via its node. That only works if all nodes are on the same segment, because a router in between has no routes to the pod subnets.",
  check: (input) => clustersOf(input).flatMap((cluster) => checkCluster(input, cluster)),
});

function checkCluster(input: CheckInput, cluster: ClusterView): readonly Found[] {
  const usesHostGw = cluster.members.some((member) => member.backend === "host-gw");
  if (!usesHostGw || cluster.members.length < 2 || isOneSegment(input, cluster)) return [];
  const [first] = cluster.members;
  return [
    {
      severity: "error",
      subject: cluster.name,
      message: `Cluster \`${cluster.name}\` uses flannel's \`host-gw\` backend, but its ${cluster.members.length} nodes are not on the same segment.`,
      host: null,
      source: first?.k3s?.flagSources?.["flannel-backend"] ?? first?.k3s?.source ?? cluster.source,
      evidence: fewLines(cluster.members.map(({ host }) => `\`${host.id}\`: ${segmentsOf(input, host.id)}`)),
      wayOut: "Put all nodes on one segment, or use the `vxlan` backend, which works across routers.",
    },
  ];
}

function segmentsOf(input: CheckInput, id: string): string {
  const ports = input.snapshot.segments.flatMap((segment) =>
    segment.ports.filter((port) => port.host === id).map((port) => `\`${port.link}\` on \`${segment.id}\``),
  );
  return ports.length === 0 ? "not connected to any segment" : ports.join(", ");
}
