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
  /** As `TABLE CHAIN`, chains that have rules for as long as it runs. A change that empties one is rolled back. */
  readonly lastingChains?: readonly string[];
  /** Even the base chains of its tables are empty without pods, so an empty one is no sign of damage. */
  readonly hasOnlyPodRules?: true;
}

/** A program that connects the pods of different nodes. */
export interface PodNetworkFacts {
  /** Those of its `links` that show that a node runs it. By default, all do. */
  readonly detectedBy?: RegExp;
  /** What its nodes need of each other. */
  readonly ports?: readonly PodNetworkPort[];
  /** A label of each kind of its pods that reads the node's address only at startup, in the order in which they must restart. */
  readonly agents?: readonly PodLabel[];
  /** The interface that it has if it may do the work of kube-proxy. */
  readonly proxyLink?: string;
}

/** A port that checks and proofs protect between nodes. Gates also connect to it, if it is TCP. */
export interface PodNetworkPort {
  readonly protocol: "tcp" | "udp";
  readonly number: number;
  /** Completes "The port is needed for". */
  readonly purpose: string;
  /** For a port that only one mode uses: an interface that shows that mode. */
  readonly onlyWith?: RegExp;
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
