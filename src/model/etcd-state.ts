import type { Ip } from "#model/ip/index.js";

/** The metrics `etcd_server_has_leader`, `etcd_server_is_leader` and `etcd_network_active_peers` of a member. */
export interface EtcdHealth {
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  /** How many other members it is connected to. */
  readonly activePeers: number;
}

/** An etcd member between two addresses: its certificates name both, and it runs at the one that `etcdPeer` says. */
export interface EtcdMove {
  readonly oldIp: Ip;
  readonly newIp: Ip;
  /** Both are its peer URLs, so that it can start at either; else the old one alone is. */
  readonly isListed: boolean;
}

/**
 * A line for `sh` that sets `etcd_host` to the loopback address of this host's member. k3s uses ::1 if its first Service network is IPv6
 * (pkg/daemons/config/types.go, Loopback). 094D is the metrics port.
 */
export const SET_ETCD_HOST =
  "etcd_host=127.0.0.1; if grep -qs ' 0*10*:094D 0*:0000 0A' /proc/net/tcp6; then etcd_host='[::1]'; fi";
