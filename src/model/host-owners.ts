import type { Ip, OfIpv6, Prefix } from "#model/ip/index.js";
import type { EtcdMove } from "./etcd-state.js";
import type { FlannelPod } from "./flannel-objects.js";
import type { HostSetting } from "./host-setting.js";
import type { LinkName } from "./identifiers.js";
/** What is known about the software that manages part of a host's network. */
export interface HostOwners {
  /** The systemd service that sets up the pod network when it starts, such as `k3s`; null if none is known. */
  readonly service: string | null;
  /** The networks of the pods of all clusters that this host is a member of. */
  readonly podNetworks: readonly Prefix[];
  /** The destinations in these networks to which the host's files state a route, before or after a change. No CNI manages those. */
  readonly statedPodRoutes?: readonly Prefix[];
  /** What its tunnels of wg-quick may route, where no snapshot shows those routes. Only plans note them. */
  readonly tunnelNetworks?: readonly Prefix[];
  /** Addresses that move from host to host. */
  readonly virtualAddresses: readonly Ip[];
  /** Where the other nodes send traffic for this host's pods, as announced at the last start; null if nothing is announced. */
  readonly announced: AnnouncedAddress | null;
  /** The node address that its service was started with, where a change alters it and neither etcd nor flannel has it. */
  readonly nodeIp?: Ip;
  /** Of a kubeadm node in a renumbering. */
  readonly moves?: NodeMoves;
  /** Of such a node that keeps its own address: which addresses of the servers its kubeconfigs name. */
  readonly serversAt?: "old" | "new";
  /** The largest MTU of the pods that ran when the host was read, where their links are left out. */
  readonly podMtu?: number;
  /** The file from which k3s reads its settings, where that is not the usual one. */
  readonly configFile?: string;
  /** Its flannel runs in a pod, which a plan restarts by itself. */
  readonly flannelPod?: FlannelPod;
  /** Only in a plan that restarts the service for them. */
  readonly settings?: HostSetting;
  /**
   * Missing unless its cluster uses IPv6. `viewOf` puts these in place of the fields above.
   *
   * @internal
   */
  readonly ipv6?: OfIpv6<Pick<HostOwners, "podNetworks" | "statedPodRoutes" | "announced" | "nodeIp">>;
  /** IPv6 is the first or only family of its cluster, so the API and the kubelets use it. */
  readonly isIpv6First?: true;
}

/** An address that a program puts on the interface of the host that wins an election. */
export interface ElectedAddress {
  readonly ip: Ip;
  /** Missing if it is not known. */
  readonly program?: "keepalived" | "kube-vip";
  /** kube-vip runs from a manifest on each host. */
  readonly isStaticPod?: true;
  /** Only one of the hosts has such a manifest. */
  readonly isAlone?: true;
}

/** The address of a node before a change, and after it. */
export type NodeMove = Pick<EtcdMove, "oldIp" | "newIp">;

/** The addresses that a node's files may name: its own, which may stay the same, and those of all servers that move, in the primary family. */
export interface NodeMoves {
  readonly own: NodeMove;
  /** Its address in the other family, if that moves. Only the kubelet has it. */
  readonly second?: NodeMove;
  readonly servers: readonly NodeMove[];
  /** The operator updates these files, as plans of earlier versions say. Not stored. */
  readonly isManual?: true;
}

/** The address of a node in the pod network, and the link that it was the first one on. */
export interface AnnouncedAddress {
  readonly link: LinkName;
  readonly ip: Ip;
}
