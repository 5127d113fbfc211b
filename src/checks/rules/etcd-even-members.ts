import { type ClusterView, clustersOf } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/** Clusters with an even number of servers. */
export const etcdEvenMembers = defineRule({
  name: "etcd-even-members",
  title: "An even number of etcd members",
  explanation:
    "etcd works while more than half of its members agree. Four members need three, as five do, and survive one failure, as three do: the fourth adds a machine that can fail, but no tolerance. Two members survive none.",
  check: (input) => clustersOf(input).flatMap(checkCluster),
});

function checkCluster(cluster: ClusterView): readonly Found[] {
  const servers = cluster.members.filter((member) => member.isServer === true);
  if (servers.length === 0 || servers.length % 2 === 1) return [];
  const quorum = servers.length / 2 + 1;
  return [
    {
      severity: "warning",
      message: `Cluster \`${cluster.name}\` has ${servers.length} servers: ${quorum} must agree, so it survives ${failures(servers.length - quorum)}, as ${servers.length - 1} servers would.`,
      host: null,
      source: cluster.source,
      evidence: fewLines(servers.map(({ host }) => `server \`${host.id}\``)),
      wayOut: `Make one server an agent, or add one: ${servers.length + 1} servers survive ${failures(servers.length / 2)}.`,
    },
  ];
}

function failures(count: number): string {
  return count === 0 ? "no failure" : count === 1 ? "one failure" : `${count} failures`;
}
