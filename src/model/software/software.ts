/** What Pointsman knows about another program that changes a host's network. */
export interface Software<Name extends string | null = string | null> {
  /** As messages spell it. null stands for conventions that several programs share. */
  readonly name: Name;
  /** Its interfaces. The first row that matches counts. Saved plans depend on which names are reserved. */
  readonly links?: readonly (readonly [name: RegExp, role: LinkRole, certainty: NameCertainty])[];
  readonly onHost?: LinkGlobs;
  /** Those of its interfaces with a role in a pod network that hosts outside any cluster have too. */
  readonly alsoOutsideClusters?: RegExp;
  readonly firewall?: FirewallNames;
  /** The routing tables that it fills, and the marks that its policy rules match. */
  readonly routing?: {
    readonly tables: readonly number[];
    readonly marks: readonly (readonly [value: number, mask: number])[];
    /** The protocol of its routes through other nodes, if no one else would give it to a route with a gateway. */
    readonly protocol?: string;
  };
  readonly podNetwork?: PodNetworkFacts;
  readonly resources?: readonly CustomResource[];
  /** Its ConfigMaps and workloads, by `NAMESPACE/NAME`. */
  readonly workloads?: { readonly names: RegExp; readonly scannedAs: ReferenceKind };
}

/** What an interface is for. */
export type LinkRole =
  /** The node's end of one pod's interface. */
  | "pod"
  /** The host's end of a veth pair: only its bridge tells a pod from a guest. */
  | "veth"
  | "pod-bridge"
  /** Leads to the pods of other nodes. It has the node's address in the pod network, and the pods' MTU. */
  | "pod-gateway"
  /** A CNI's tunnel that has neither. */
  | "pod-tunnel"
  /** Any other interface of a CNI. */
  | "cni"
  /** Holds the addresses of Services. */
  | "service"
  /** Created and removed with a network of containers. */
  | "container-bridge"
  /** The host's end of a virtual machine's or system container's interface. */
  | "guest"
  /** Between a guest and its port on the host's bridge. */
  | "guest-firewall"
  /** A hypervisor's default bridge, which exists with or without guests. */
  | "guest-bridge"
  /** A VPN in which all members reach each other. */
  | "mesh-vpn"
  | "vpn"
  /** Appears when a kernel module is loaded. */
  | "fallback";

/**
 * How much a name proves. `reserved`: only the software uses it, so no plan may touch the interface. `usual`: the software's convention.
 * `guess`: people also give such names to a host's own interfaces.
 */
export type NameCertainty = "reserved" | "usual" | "guess";

/**
 * Its interfaces for scripts on a host, as shell patterns with `*` and `[...]`. They cover all reserved names, and otherwise differ from
 * `links` on purpose: a rollback must not delete a pod's interface, and must restore a WireGuard interface that a step has changed.
 */
export interface LinkGlobs {
  /** Never recorded, compared or flushed. To roll back a command that names one, the host only runs its inverse. */
  readonly untracked?: readonly string[];
  /** A host's own interface may have such a name, so these are tracked if a command or a changed file names them. */
  readonly trackedIfNamed?: readonly string[];
  /** A host may have hundreds, so the namespace in which firewall files are tried gets no copies of them. */
  readonly numerous?: readonly string[];
  /** Guests' ports, which are put back into a bridge that was recreated. */
  readonly guestPorts?: readonly string[];
}

/**
 * How its names start in firewall rules, as regular expressions for JavaScript and awk alike: no backslash, slash, `{n}` or `(?`.
 * A rollback keeps whatever matches, so none may match what an operator would write, such as `kubernetes`.
 */
export interface FirewallNames {
  /**
   * What becomes of a host's old address in its rules. `updated`: it follows nodes and endpoints by itself. `kept`: until it regenerates
   * them, which a plan points out. `configured`: until the operator edits its files, as for the host's own rules.
   */
  readonly oldAddresses: "updated" | "kept" | "configured";
  readonly chains?: readonly string[];
  /** Narrower patterns for the search for old addresses, which must miss no rule of the operator's. */
  readonly exact?: Pick<FirewallNames, "chains" | "tables" | "comments">;
  /** Its ipsets, which a rollback does not touch. */
  readonly sets?: readonly string[];
  /** Its privileged processes that have the program `ipset` in their image. */
  readonly ipsetBringers?: readonly string[];
  /** Tables of nftables that are all its own. */
  readonly tables?: readonly string[];
  /** The comments of the rules that it adds to the host's own chains. */
  readonly comments?: readonly string[];
  /** Interfaces by which it selects packets in the host's own chains, without a comment. */
  readonly bridges?: readonly string[];
  /** The whole names of those of `chains` that it leaves to the operator. */
  readonly operatorChains?: readonly string[];
  /** Chains that it compiles from the operator's files. A rollback leaves them to it, but to a plan they are the host's own rules. */
  readonly compiledChains?: readonly string[];
  /** Those of `chains` that enforce NetworkPolicies, so that a drop there is intended. */
  readonly policyChains?: readonly string[];
  /** Those of `chains` in which `-m socket --transparent` picks out the connections of its own proxy, which are never simulated. */
  readonly proxyChains?: readonly string[];
  /** As `TABLE CHAIN`, chains that have rules for as long as it runs. A change that empties one is rolled back. */
  readonly lastingChains?: readonly string[];
  /** Even the base chains of its tables are empty without pods, so an empty one is no sign of damage. */
  readonly hasOnlyPodRules?: true;
}

/** A program that connects the pods of different nodes. */
export interface PodNetworkFacts {
  /** Those of its `links` that show that a node runs it. By default, all do. */
  readonly detectedBy?: RegExp;
  /** For a bundle without interfaces of its own: the pod networks whose interfaces its nodes have. */
  readonly madeOf?: readonly string[];
  /** The features that it may run with, and what each needs of the network between the nodes. */
  readonly modes?: readonly PodNetworkMode[];
  /** The interfaces that it passes over when it takes the first address that it finds. */
  readonly skippedLinks?: RegExp;
  /** While it runs, it follows its node to another address or interface by itself. */
  readonly following?: {
    /** How often it looks for the node's address. */
    readonly detectionSeconds: number;
    /** How long it may take to set its interfaces and routes right. */
    readonly repairSeconds: number;
    /** Where it notes the address on the Node. */
    readonly annotation: string;
    /** The protocol of the routes that it sets through other nodes, where it uses neither its tunnel nor a routing daemon. */
    readonly protocol: string;
  };
  /** An MTU in its settings is that of the node's interface, and includes the overhead. By default it is that of the pods. */
  readonly statesOuterMtu?: true;
  /** Unless its settings state an MTU, it takes that of the node's interfaces while it runs, and gives it to running pods. */
  readonly resizesPods?: true;
  /** It hands out the nodes' subnets in order, from the start of its pool. */
  readonly fillsPoolInOrder?: true;
  /** The eBPF programs that it attaches to a node's own interfaces. They pass the node's traffic, except in a mode that `filtersNodes`. */
  readonly nodePrograms?: RegExp;
  /** A label of each kind of its pods that reads the node's address only at startup, in the order in which they must restart. */
  readonly agents?: readonly PodLabel[];
  /** These pods also remember the addresses of other nodes, so all of them restart once the last node has moved. */
  readonly lastAgent?: PodLabel;
  /** It drops the frames of VLANs that it does not know, unless this setting lists them. */
  readonly vlanSetting?: string;
  /** The interface on which its eBPF takes each packet for a pod. Silence to ARP there says nothing, whatever its flags. */
  readonly podEntry?: string;
  /** The interface that it has if it may do the work of kube-proxy. */
  readonly proxyLink?: string;
  /** It does that work at the socket, before anything is sent. */
  readonly rewritesSockets?: true;
}

/** One feature of a pod network, such as a tunnel. A cluster usually has several. */
export interface PodNetworkMode {
  /** As messages spell it. Plans store it. */
  readonly name: string;
  /** What its nodes need of each other. A setting may give the first another number. */
  readonly ports?: readonly PodNetworkPort[];
  /** For a tunnel: the bytes that it adds to a packet. */
  readonly overhead?: number;
  /** An interface that shows it, where the settings were not read. */
  readonly shownBy?: RegExp;
  /** The same for a protocol of routes. */
  readonly shownByRoutes?: string;
  /** For a mode without a tunnel. `neighbours`: each node is the next hop to its pods. `routers`: they hold the routes to pods. */
  readonly needs?: "neighbours" | "routers";
  /** The tunnel is used only between nodes in different subnets. */
  readonly isOnlyAcrossSubnets?: true;
  /** The route chooses the source of its packets, but nodes accept only the one address by which they know each other. */
  readonly checksSources?: true;
  /** Its tunnel or its routes are bound to the interface that has the node's address. */
  readonly usesNodeLink?: true;
  /** The routes to a node's pods are withdrawn when it gets another address, and its sessions take up to this long to return. */
  readonly sessionSeconds?: number;
  /** Its eBPF programs decide on the traffic of the nodes themselves. */
  readonly filtersNodes?: true;
  /** It stands for the releases that give running pods a new MTU of their node. */
  readonly followsMtu?: true;
}

/** A port that checks and proofs protect between nodes. Gates also connect to it, if it is TCP. */
export interface PodNetworkPort {
  readonly protocol: "tcp" | "udp" | "ipip" | "esp";
  /** 0 for a protocol without ports. */
  readonly number: number;
  /** Completes "The port is needed for". */
  readonly purpose: string;
  /** Pods keep working without it, so `check` only warns. */
  readonly isOptional?: true;
  /** Only some nodes listen, and which ones may change, so gates leave it out. */
  readonly isRoaming?: true;
  /** A mode that `isOnlyAcrossSubnets` leaves this tunnel out within a subnet. */
  readonly isSkipped?: true;
  /** The program's own rules accept it from the nodes, ahead of other rules of iptables, and drop it from anywhere else. */
  readonly isSelfFiltered?: true;
}

/** As in `kubectl get pods -l`. */
export type PodLabel = `${string}=${string}`;

/** A kind of Kubernetes object that it defines. */
export interface CustomResource {
  /** As in `kubectl api-resources -o name`. */
  readonly name: string;
  readonly kind: string;
  /** If set, each `spec` is scanned for addresses and interface names. */
  readonly scannedAs?: ReferenceKind;
  /** What it is to a load balancer. BGP sessions may hold passwords, so a `peer` is read key by key, and `evidence` is never written. */
  readonly balancer?: "setting" | "peer" | "evidence";
}

/** Selects the advice for an old address in an object. Snapshots store these words; `metallb` is any load balancer's pool. */
type ReferenceKind =
  | "bgp-peer"
  | "calico"
  | "ceph"
  | "cilium"
  | "guest"
  | "kube-vip"
  | "kubeconfig"
  | "metallb"
  | "network-policy"
  | "other";

/** This many hexadecimal digits, in a shell pattern or a regular expression. */
export function hex(count: number): string {
  return "[0-9a-f]".repeat(count);
}
