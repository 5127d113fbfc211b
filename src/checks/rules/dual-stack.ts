import type { Ipv6Fact } from "#model/index.js";
import { type ClusterView, clustersOf } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Dual-stack clusters, whose other half nobody looks at here. */
export const dualStack = defineRule({
  name: "dual-stack",
  title: "The IPv6 half of a cluster is not judged",
  explanation:
    "A dual-stack cluster has a second network for its nodes, pods and services. It is read and kept; flows, plans and proofs are about IPv4 alone.",
  check: (input) => clustersOf(input).flatMap((cluster) => checkCluster(input, cluster)),
});

function checkCluster(input: CheckInput, cluster: ClusterView): readonly Found[] {
  const facts = cluster.members.flatMap(({ host }) => {
    const own = input.configurations.get(host.id)?.ipv6 ?? [];
    // What k3s is told belongs to no link.
    return own.filter(({ link }) => link === null).map((fact) => ({ host: host.id, fact }));
  });
  const [first] = facts;
  if (first === undefined) return [];
  return [
    {
      severity: "note",
      message: `Cluster \`${cluster.name}\` has IPv6 as well: its IPv4 half is judged, its IPv6 half is not.`,
      host: null,
      source: first.fact.source,
      evidence: fewLines(facts.map(({ host, fact }) => `\`${host}\`: ${describe(fact)}`)),
      wayOut: "Nothing to do for IPv4; look at the IPv6 half on the live cluster.",
    },
  ];
}

function describe({ kind, text }: Ipv6Fact): string {
  return `${kind === "address" ? "address" : "network"} \`${text}\``;
}
