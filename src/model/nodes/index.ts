/**
 * Hosts as nodes: their addresses and settings, and the ports at which peers and the operator reach them.
 *
 * For: the checks, proofs and gates that protect those connections.
 * Not for: flannel's entries (`model/flannel`), or corosync and Ceph (`model/quorum`).
 * Law: everything here follows from a host's state or files, and nothing changes them.
 */

export { CLOSED_PORT, nameNodePort, nameOfClosedPort } from "./closed-port.js";
export {
  API_PORT,
  apiPortOf,
  CLUSTER_PORTS,
  type ClusterNode,
  type ClusterPort,
  clusterPortsOn,
  findNodes,
  gatedPortsBetween,
  isClusterLink,
  joinPortOf,
  KUBELET_PORT,
  nodeAddressesOf,
  nodeAddressOf,
  nodeMovesOf,
  nodeViewsOf,
  pairNodes,
  podNetworkPortsBetween,
  portsBetween,
  RKE2_SUPERVISOR,
  SPEAKER_PORT,
  SSH_PORT,
  statedPort,
  WORKLOAD_PORT,
} from "./cluster-ports.js";
export { k3sSettingOf, runsEtcd } from "./k3s-settings.js";
export {
  chooseSetup,
  factsOfSetup,
  hasOwnFilter,
  modesOf,
  podNetworkPortsOn,
  portsOfSetup,
  setupOf,
  usedPartOf,
} from "./pod-network-modes.js";
export {
  FELIX_RESTART_SECONDS,
  findMovedSubnets,
  findTunnelSources,
  skipsTunnel,
} from "./pod-network-moves.js";
export { findSshPorts, type SshPorts, sshTarget } from "./ssh-ports.js";
