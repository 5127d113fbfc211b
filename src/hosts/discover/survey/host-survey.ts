import type { HostFacts } from "#model/index.js";
import type { Ip, Mac, Prefix } from "#model/ip/index.js";
import type { StockState } from "./stock-files.js";

/** What a host reported about itself, apart from its kernel state. */
export interface HostSurvey {
  readonly hostname: string;
  /** `ID` from os-release(5), such as `ubuntu`; `openwrt` for all OpenWrt derivatives; empty if the host has none. */
  readonly os: string;
  readonly osVersion: string;
  /** Versions of the installed programs, as digits and dots. */
  readonly versions: HostFacts["versions"];
  readonly isProxmox: boolean;
  /** The programs that leave its network files alone, although these may have their marks; missing if there are none. */
  readonly disowned?: readonly string[];
  /** The queried systemd units that are running. */
  readonly active: ReadonlySet<string>;
  /** Units of k3s and RKE2 that start at boot. */
  readonly enabled: ReadonlySet<string>;
  /** Links backed by hardware. */
  readonly hardware: ReadonlySet<string>;
  /** The driver of each link. */
  readonly drivers: ReadonlyMap<string, string>;
  /** The systemd-networkd file that configures each link. */
  readonly networkd: ReadonlyMap<string, string>;
  /** The NetworkManager profile file that configures each link. */
  readonly networkManager: ReadonlyMap<string, string>;
  /** Links that ifupdown has brought up. */
  readonly ifupdown: readonly string[];
  readonly hasIfupdown2: boolean;
  /** Keyed by absolute path, with secrets masked. */
  readonly files: ReadonlyMap<string, string>;
  /** Those of them that not every user may read; missing if there are none. */
  readonly privateFiles?: readonly string[];
  /** Those of them that a package has brought, and that need no copy until they change; missing if there are none. */
  readonly stock?: ReadonlyMap<string, StockState>;
  /** Where /etc/nixos/flake.nix leads, if it is a link. `files` has that flake below /etc/nixos all the same. */
  readonly linkedFlake?: string;
  /** Files and directories that exist but could not be copied. */
  readonly unread: readonly string[];
  readonly leases: readonly SurveyedLease[];
  readonly kubernetes: KubernetesSurvey;
}

/** An address that a DHCP server on the host has leased. */
export interface SurveyedLease {
  readonly mac: Mac;
  readonly ip: Ip;
  readonly name: string;
}

/** What the host knows about its cluster; a list is empty if unknown. */
export interface KubernetesSurvey {
  readonly nodes: readonly KubernetesNode[];
  /** Virtual addresses of the API server that kube-vip is set to. */
  readonly vips: readonly Ip[];
  readonly podNetworks: readonly Prefix[];
  /** Those of them that Cilium hands out itself, from their start and whatever `podCIDR` a Node has. */
  readonly ciliumPools?: readonly Prefix[];
  readonly serviceNetworks: readonly Prefix[];
  /** A description such as `cilium, vxlan`; null if neither Cilium nor Calico reports one. */
  readonly cni: string | null;
}

/** One node as reported by the API server. */
export interface KubernetesNode {
  readonly name: string;
  readonly addresses: readonly Ip[];
  /** One for each family, the primary one first. */
  readonly podCidrs: readonly Prefix[];
  readonly version: string;
  /** The flannel backend: `vxlan`, `host-gw` or `wireguard`; empty without flannel. */
  readonly flannelBackend: string;
  readonly isServer: boolean;
  readonly hasEtcd: boolean;
  /** Talos Linux has neither SSH nor a shell. */
  readonly isTalos?: true;
}
