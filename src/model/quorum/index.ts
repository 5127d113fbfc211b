/**
 * Corosync and Ceph clusters: their members, votes and links.
 *
 * For: what plans and gates must keep of them.
 * Not for: their files (`formats/quorum`), or etcd's members, which belong to a `Cluster`.
 * Law: a cluster is plain data without a secret, so a plan can store it.
 */
export {
  HA_UNITS,
  hostsOfQuorum,
  majorityOf,
  movesOfQuorum,
  QUORUM_NAMES,
  type Quorum,
  type QuorumEnd,
  type QuorumLink,
  type QuorumMove,
  ringsOf,
} from "./quorum.js";
