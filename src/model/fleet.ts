import type { Ip, Mac, OfIpv6, Prefix } from "#model/ip/index.js";
import type { FileOwner } from "./file-owners.js";
import type { FlannelBackend, FlannelFlags, FlannelPod } from "./flannel-objects.js";
import type { ConfigFormat } from "./format-facts.js";
import type { HostFacts } from "./host-facts.js";
import type { AddressHolder } from "./host-setting.js";
import type { HostId, LinkName, SegmentId } from "./identifiers.js";
import type { Source } from "./issue.js";
import type { OperatingSystem } from "./platform.js";
import type { Port } from "./snapshot.js";

export type HostRole = "node" | "hypervisor" | "router" | "other";

/** The inventory, `pointsman.yaml`: facts that no configuration file contains. */
export interface Fleet {
  readonly name: string;
  readonly hosts: readonly FleetHost[];
  readonly segments: readonly FleetSegment[];
  readonly clusters: readonly Cluster[];
  readonly zones: readonly Zone[];
  /** A host whose SSH to the others every plan keeps, or null. It need not be this machine. */
  readonly operator: HostId | null;
  /** Added to the default invariant (what works before must work after and in between), or loosening it. */
  readonly invariants: readonly Invariant[];
  /** What the operator states and no file says, in free text; shown with each plan. */
  readonly assumptions: readonly string[];
  /** Its assumptions still say that `init` guessed the segments. */
  readonly hasGuessedSegments?: true;
  /** The names of the objections that are accepted for good, and the parts that `--strict` allows a plan to leave out; missing if there are none. */
  readonly accept?: readonly string[];
  /** Nix inputs and modules whose unread parts leave the network alone, as the operator states; missing if there are none. */
  readonly noNetworkSettings?: readonly string[];
}

/** One host of the fleet. */
export interface FleetHost {
  readonly id: HostId;
  readonly role: HostRole;
  readonly os: OperatingSystem;
  /** What `ssh` is given to reach it, such as `root@nl-k8s-01.lan`. */
  readonly ssh: string | null;
  /** How to reach it if its network is down, in free text, such as `BMC 10.99.0.7`; missing if not noted. */
  readonly console?: string;
  /** Relative to the config directory (`--from`, `--to`). */
  readonly configuration: readonly ConfigurationFile[];
  /** Whether a program writes its network files, whatever their marks say; missing if not stated. */
  readonly fileOwners?: Readonly<Partial<Record<FileOwner, boolean>>>;
  /** The known MAC addresses of physical links. */
  readonly macs: ReadonlyMap<LinkName, Mac>;
  /** Sysctls of the platform below `net.ipv4.`, before its configuration is applied. */
  readonly sysctls: ReadonlyMap<string, number>;
  /** The same below `net.ipv6.`; missing if there are none. */
  readonly ipv6Sysctls?: ReadonlyMap<string, number>;
  /** What is known about a host without a login; missing if its configuration describes it. */
  readonly device?: DeviceFacts;
  /** It is the `operator`, and has no `ssh` and no role: somebody's own machine. Only commands that run on it can read or change it. */
  readonly isWorkstation?: true;
  /** It is a workstation, and this command runs on another machine. */
  readonly isElsewhere?: true;
  readonly source: Source;
}

/** A router, switch, NAS or similar, described by a few facts; anything they omit is unchanged and unknown. */
export interface DeviceFacts {
  readonly links: readonly DeviceLink[];
  readonly routes: readonly DeviceRoute[];
  /** It passes packets on between its links. */
  readonly forwards: boolean;
  /** It answers pings. */
  readonly answers: boolean;
  /** It is described in a change file, not in the fleet file. */
  readonly isStatedByChange?: true;
}

/** One link of a device, by any name that the fleet file gives it. */
export interface DeviceLink {
  readonly name: LinkName;
  readonly addresses: readonly { readonly ip: Ip; readonly length: number }[];
  /** For frames of one VLAN on another link; missing: the link is a port. */
  readonly vlan?: { readonly id: number; readonly lower: LinkName };
  readonly source: Source;
}

/** Where a device sends traffic for one destination. */
export interface DeviceRoute {
  readonly destination: Prefix;
  /** null: the destination answers directly on the link, as on a dial-up line. */
  readonly gateway: Ip | null;
  readonly link: LinkName;
  readonly source: Source;
}

/** One configuration file or directory of a host. */
export interface ConfigurationFile {
  readonly dialect: ConfigFormat;
  readonly path: string;
  /** The absolute path on the host; missing: where its platform looks for it by default. */
  readonly at?: string;
  /** The program that reads a file in the `k3s` config format, from its own directory; missing: k3s. */
  readonly program?: NodeProgram;
  /** Whose file it is. */
  readonly host?: HostFacts;
  readonly source: Source;
}

/** The wiring: which links share a layer-2 broadcast domain. */
export interface FleetSegment {
  readonly id: SegmentId;
  readonly ports: readonly Port[];
  /** What the switches call these ports, if stated. */
  readonly switchPorts?: readonly (Port & { readonly name: string })[];
  /** Bytes of payload that the switches carry, or null where it is not stated. */
  readonly mtu: number | null;
  readonly source: Source;
}

/** What installed a cluster; of `other` nothing is known but its members. */
export type Distribution = "k3s" | "rke2" | "kubeadm" | "other";

/** A Kubernetes cluster that runs on hosts of the fleet. */
export interface Cluster {
  readonly name: string;
  readonly distribution: Distribution;
  readonly servers: readonly ClusterMember[];
  readonly agents: readonly ClusterMember[];
  /** The servers that have an etcd member, as their configuration says: none with SQLite or an external datastore. Missing: it does not say. */
  readonly etcd?: readonly EtcdMember[];
  /** A member's configuration takes precedence over this. */
  readonly backend: FlannelBackend;
  /** The distribution does not bring flannel, and the fleet file names a backend: so flannel runs in pods. */
  readonly statesFlannel?: true;
  /** Only in a change of live state, if flannel runs in pods and the model follows it. */
  readonly flannelPods?: FlannelPod & {
    /** `nodeIp` is the address that its Node has now, if that was read. */
    readonly nodes: ReadonlyMap<HostId, { readonly flags: FlannelFlags; readonly nodeIp: Ip | null }>;
  };
  /** The backend that a change file asks of flannel's pods; only in its target. */
  readonly newBackend?: FlannelBackend;
  /** The network whose addresses a change file asks kubeadm's nodes to use; only in its target. */
  readonly nodeNetwork?: Prefix;
  /** Both are IPv4's, and unused in a cluster without IPv4. */
  readonly podCidr: Prefix;
  readonly serviceCidr: Prefix;
  /** Only if the cluster uses IPv6: one network for each of its families, the primary one first. */
  readonly podCidrs?: readonly Prefix[];
  readonly serviceCidrs?: readonly Prefix[];
  readonly vip: Ip | null;
  /** The program that will hold `vip`; only in the target of a change that brings it up. */
  readonly newHolder?: AddressHolder["program"];
  /** The address that `vip` replaces; only in the target of a change file. */
  readonly oldVip?: Ip;
  readonly source: Source;
}

/** A server that has a member of its cluster's etcd. */
export interface EtcdMember {
  readonly host: HostId;
  /** The addresses that its configuration puts into its certificates, beside the one at which it runs. */
  readonly certified: readonly Ip[];
}

/** A host as a member of a cluster. */
export interface ClusterMember {
  readonly host: HostId;
  /** The slice of the pod network of this node, or null: then it is taken in the order of members, servers first. */
  readonly podCidr: Prefix | null;
  /** The same for IPv6. */
  readonly ipv6PodCidr?: OfIpv6<Prefix>;
  readonly source: Source;
}

/** Addresses of one trust zone; ADR-001 of the incident. */
export interface Zone {
  readonly name: string;
  readonly prefix: Prefix;
  /** Roles whose addresses belong here. */
  readonly roles: readonly HostRole[];
  readonly source: Source;
}

/** What must hold of some flows, whatever they did before. */
export interface Invariant {
  readonly from: FlowSource | GuestSource;
  readonly to: FlowTarget;
  /** `free`: these flows may change, the default invariant does not hold for them. */
  readonly expect: "delivered" | "lost" | "free";
  /** Only on the planner's own invariants: a cutover may interrupt the flow, as it may any other. */
  readonly allowsGap?: true;
  /** The operator's reason; shown where the invariant breaks. */
  readonly why: string;
  readonly source: Source;
}

/** Who sends: one host, or each host of the fleet. */
export type FlowSource = { readonly kind: "any" } | { readonly kind: "host"; readonly host: HostId };

/** A host's guests that the fleet file does not list: the one behind a port, or all on a bridge. They can only be exempted. */
export interface GuestSource {
  readonly kind: "guests";
  readonly of: HostId;
  readonly link: LinkName;
}

/** To which addresses: all that a host owns, those of a prefix (one address is a /32), or all that the fleet owns. */
export type FlowTarget = FlowSource | { readonly kind: "prefix"; readonly prefix: Prefix };

/** A program that runs a whole node from the settings in `/etc/rancher`. RKE2 has the code of k3s, and its files under another name. */
export type NodeProgram = "k3s" | "rke2";
