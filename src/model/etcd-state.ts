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
