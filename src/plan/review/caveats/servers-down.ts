import type { Cluster } from "#model/index.js";
import { majorityOf } from "#model/quorum/index.js";
import type { Caveat } from "#plan/file/index.js";
import {
  findAway,
  findEtcdMembers,
  findLoneServer,
  findTightClusters,
  type QuorumQuestion,
} from "#plan/search/index.js";
import { caveat } from "./messages.js";

/** The effect on each cluster of its servers going down one at a time. */
export function findDownCaveats(asked: QuorumQuestion): readonly Caveat[] {
  // kubeadm's static pods keep running while a kubelet restarts for its second address.
  const changes = asked.changes.filter(
    ({ host }) =>
      asked.strategy !== "live" || asked.before.hosts.get(host)?.owners?.moves?.servers.length !== 0,
  );
  const question = { ...asked, changes };
  return [
    ...question.clusters.flatMap((cluster) => findUnsupported(cluster, question)),
    ...findTightClusters(question).map(({ cluster, members }) =>
      caveat.noSpare(cluster, members.length, majorityOf(members.length)),
    ),
    ...question.clusters.flatMap((cluster) => findWithoutQuorum(cluster, question)),
  ];
}

function findUnsupported(
  { name, servers }: Cluster,
  { changes, strategy }: QuorumQuestion,
): readonly Caveat[] {
  const moved = changes
    .filter(({ operations }) => operations.some(({ kind }) => kind === "etcd-certificates"))
    .map(({ host }) => host)
    .filter((host) => servers.some((server) => server.host === host));
  if (moved.length === 0) return [];
  return [strategy === "live" ? caveat.unsupported(name, moved) : caveat.unsupportedStopped(name, moved)];
}

function findWithoutQuorum(cluster: Cluster, question: QuorumQuestion): readonly Caveat[] {
  const lone = findLoneServer(cluster, question);
  if (lone !== null) return [caveat.apiAway(cluster.name, lone)];
  const isDown =
    findAway(
      cluster.servers.map(({ host }) => host),
      question,
    ).length > 0;
  return isDown && findEtcdMembers(cluster, question.before).length === 0
    ? [caveat.datastore(cluster.name)]
    : [];
}
