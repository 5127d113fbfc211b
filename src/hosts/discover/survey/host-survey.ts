import type { HostFacts } from "#model/index.js";
import type { IPv4, Mac, Prefix } from "#model/ip/index.js";

/** What a host said of itself, beside the state of its kernel. */
export interface HostSurvey {
  readonly hostname: string;
  /** `ID` of os-release(5), such as `ubuntu`; `openwrt` for all that is made from it; empty where the host has none. */
  readonly os: string;
  readonly osVersion: string;
  /** Of the programs that are installed, as numbers and dots. */
  readonly versions: HostFacts["versions"];
  readonly isProxmox: boolean;
  /** Units of systemd that run, of those that were asked for. */
  readonly active: ReadonlySet<string>;
  /** Units of k3s and RKE2 that start at boot. */
  readonly enabled: ReadonlySet<string>;
  /** Links with hardware behind them. */
  readonly hardware: ReadonlySet<string>;
  /** By link, its driver. */
  readonly drivers: ReadonlyMap<string, string>;
  /** By link, the file by which systemd-networkd configures it. */
  readonly networkd: ReadonlyMap<string, string>;
  /** By link, the file of the profile by which NetworkManager configures it. */
  readonly networkManager: ReadonlyMap<string, string>;
  /** Links that ifupdown has brought up. */
  readonly ifupdown: readonly string[];
  readonly hasIfupdown2: boolean;
  /** By absolute path, without their secrets. */
  readonly files: ReadonlyMap<string, string>;
  /** Files that are there and could not be copied. */
  readonly unread: readonly string[];
  readonly leases: readonly SurveyedLease[];
  readonly kubernetes: KubernetesSurvey;
}

/** An address that a DHCP server on the host has leased. */
export interface SurveyedLease {
  readonly mac: Mac;
  readonly ip: IPv4;
  readonly name: string;
}

/** What the host knows of its cluster; a list is empty where it knows nothing. */
export interface KubernetesSurvey {
  readonly nodes: readonly KubernetesNode[];
  /** Virtual addresses of the API server that kube-vip is set to. */
  readonly vips: readonly IPv4[];
  readonly podNetworks: readonly Prefix[];
  readonly serviceNetworks: readonly Prefix[];
  /** In words: `cilium, vxlan`; null where neither Cilium nor Calico says it. */
  readonly cni: string | null;
}

/** One node as the API server has it. */
export interface KubernetesNode {
  readonly name: string;
  readonly addresses: readonly IPv4[];
  readonly podCidr: Prefix | null;
  readonly version: string;
  /** Of flannel: `vxlan`, `host-gw`, `wireguard`; empty without flannel. */
  readonly flannelBackend: string;
  readonly isServer: boolean;
  readonly hasEtcd: boolean;
  /** Talos Linux has neither SSH nor a shell. */
  readonly isTalos?: true;
}
