import { componentOf } from "#model/index.js";
import { runsEtcd } from "#model/nodes/index.js";
import { type ClusterView, clustersOf, type MemberView } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check An even number of servers run etcd. etcd needs a majority, so four members tolerate one failure, the same as
 * three. Two tolerate none.
 *
 * **Fix:** Turn one server into an agent, or add a server.
 */
export const etcdEvenMembers = defineRule({
  name: "etcd-even-members",
  title: "etcd has an even number of members",
  explanation:
    "etcd needs more than half of its members for quorum. Four members tolerate one failure, the same as three. Two members tolerate none.",
  check: (input) => clustersOf(input).flatMap(checkCluster),
});

function checkCluster(cluster: ClusterView): readonly Found[] {
  const all = cluster.members.filter((member) => member.isServer === true);
  const servers = all.filter((member) => hasEtcd(member, all));
  if (servers.length === 0 || servers.length % 2 === 1) return [];
  const quorum = servers.length / 2 + 1;
  return [
    {
      severity: "warning",
      subject: cluster.name,
      message: `Cluster \`${cluster.name}\` has ${servers.length} servers${servers.length < all.length ? " with etcd" : ""} and needs ${quorum} for quorum. It tolerates ${failures(servers.length - quorum)}, the same as with ${servers.length - 1}.`,
      host: null,
      source: cluster.source,
      evidence: fewLines(servers.map(({ host }) => `server \`${host.id}\``)),
      wayOut: `Turn one server into an agent, or add a server: ${servers.length + 1} servers tolerate ${failures(servers.length / 2)}.`,
    },
  ];
}

/** What a host runs counts before what the settings say. */
function hasEtcd({ host, k3s }: MemberView, servers: readonly MemberView[]): boolean {
  if (host.components !== undefined) return componentOf(host, "etcd") !== undefined;
  return (
    host.etcdPeer !== undefined ||
    runsEtcd(
      k3s,
      servers.map((each) => each.k3s),
    )
  );
}

function failures(count: number): string {
  return count === 0 ? "no failures" : count === 1 ? "one failure" : `${count} failures`;
}
