/**
 * Hosts as nodes: their addresses and settings, and the ports at which peers and the operator reach them.
 *
 * For: the checks, proofs and gates that protect those connections.
 * Not for: the pod network (`model/flannel`), or corosync and Ceph (`model/quorum`).
 * Law: everything here follows from a host's state or files, and nothing changes them.
 */
export {
  API_PORT,
  apiPortOf,
  CLUSTER_PORTS,
  type ClusterNode,
  type ClusterPort,
  clusterPortsOn,
  findNodes,
  isClusterLink,
  joinPortOf,
  KUBELET_PORT,
  nodeAddressesOf,
  nodeAddressOf,
  nodeMovesOf,
  nodeViewsOf,
  pairNodes,
  podNetworkPortsBetween,
  podNetworkPortsOn,
  portsBetween,
  RKE2_SUPERVISOR,
  SSH_PORT,
  statedPort,
  WORKLOAD_PORT,
} from "./cluster-ports.js";
export { k3sSettingOf, runsEtcd } from "./k3s-settings.js";
export { findSshPorts, type SshPorts, sshTarget } from "./ssh-ports.js";
