import type { HostId } from "#model/index.js";
import { type BatchSide, type ClusterBatch, internalIps } from "../terms/cluster-batch.js";
import { say } from "./messages.js";
import type { NodeReport } from "./node-report.js";

/**
 * Lists the problems of one node before or after a restart batch. A member must have a leader and see every other member that runs: etcd's own
 * `/health` is also true if two members cannot reach each other but both reach the third.
 */
export function evaluateNode(
  host: HostId,
  report: NodeReport,
  { turn, side }: { readonly turn: ClusterBatch; readonly side: BatchSide },
): readonly string[] {
  if (report.state !== "active") return [say.notActive(host, report.state, report.complaints)];
  if (!turn.members.includes(host)) return [];
  const { etcd, members, trouble, complaints } = report;
  const own = members.find(({ isOwn }) => isOwn);
  if (etcd === null) return [say.noMember(host)];
  if (!etcd.hasLeader) return [say.noLeader(host)];
  if (own === undefined) return [say.noList(host, trouble)];
  if (members.length !== turn.members.length) return [say.otherCount(members.length, turn.members.length)];
  const peers = turn.peers?.find((each) => each.host === host)?.[side] ?? own.peers;
  const node = turn.restarts.find((each) => each.host === host)?.[side];
  // A member that the run does without is not among the servers.
  const others =
    turn.members.filter((member) => turn.servers.some((server) => server.host === member)).length - 1;
  const checks: readonly (readonly [isWell: boolean, otherwise: string])[] = [
    [etcd.activePeers >= others, say.fewPeers(host, etcd.activePeers, others)],
    [!own.isLearner, say.learner(host)],
    [String(own.peers.toSorted()) === String(peers.toSorted()), say.otherPeers(host, own.peers, peers)],
    // RKE2's unit is ready before its etcd has restarted.
    [
      node === undefined || internalIps(node).some((address) => own.clients.includes(address)),
      say.servesElsewhere(host, own.clients),
    ],
    [complaints.length === 0, say.complains(host, complaints)],
  ];
  return checks.flatMap(([isWell, otherwise]) => (isWell ? [] : [otherwise]));
}
