import type { Ip, Mac, OfIpv6, Prefix } from "#model/ip/index.js";
import type { NodeComponent } from "./components.js";
import type { EtcdHealth, EtcdMove } from "./etcd-state.js";
import type { FileFacts } from "./file-facts.js";
import type { Firewall } from "./firewall.js";
import type { FlannelObjects } from "./flannel-objects.js";
import type { ElectedAddress, HostOwners } from "./host-owners.js";
import type { HostId, LinkName } from "./identifiers.js";
import type { Issue, Source } from "./issue.js";
import type { Link } from "./link.js";
import type { Overlay } from "./overlay.js";
import type { PodNetworkSetup } from "./pod-network-setup.js";
import type { Sysctls } from "./sysctl.js";
import type { Traffic } from "./traffic.js";
import type { WireguardLink } from "./wireguard.js";

/** Routing table numbers; /etc/iproute2/rt_tables. */
export const LOCAL_TABLE = 255;
export const MAIN_TABLE = 254;
export const DEFAULT_TABLE = 253;

/** The complete layer-2 and layer-3 state of one host: what `ip`, `bridge` and `sysctl` would print. Lists keep the kernel's order. */
export interface Host extends FileFacts {
  readonly id: HostId;
  readonly links: readonly Link[];
  readonly addresses: readonly Address[];
  /** All tables, including `local`. Routes of one prefix, table and metric are in insertion order. */
  readonly routes: readonly Route[];
  /** Its `ip` prints no route protocols, like busybox's; if its files state a route, they are more reliable. */
  readonly hasGuessedProtocols?: true;
  /**
   * Missing if it was not read, or no file states any.
   *
   * @internal
   */
  readonly ipv6?: OfIpv6<Ipv6Stack>;
  /** This value comes from `viewOf`: its addresses, routes and so on are those of IPv6. Otherwise they are IPv4's. */
  readonly isIpv6View?: true;
  readonly rules: readonly Rule[];
  readonly neighbours: readonly Neighbour[];
  readonly fdb: readonly FdbEntry[];
  /** Its flannel entries for the other nodes, in addition to these lists; missing if it is not a node, or those entries are written out. */
  readonly overlay?: Overlay;
  readonly sysctls: Sysctls;
  /** The settings of its resolv.conf, with the servers behind a local stub, and whether a program writes that file; missing if not read. */
  readonly resolver?: { readonly isGenerated: boolean; readonly text: string };
  /** Where the other members connect to this host's etcd member, in either family and the same in both views; missing if there is none or it is unknown. */
  readonly etcdPeer?: Ip;
  /** That member's own report when the host was read; missing if it was not asked or did not answer. */
  readonly etcdHealth?: EtcdHealth;
  /** Only in the stages of a plan in which that member is moving to a new address. */
  readonly etcdMove?: EtcdMove;
  /** Only in the stages of a plan that lie in a declared gap. */
  readonly isInCutover?: true;
  /** The cluster ports on which it listens for other hosts; missing if there are none or they were not scanned. */
  readonly listening?: readonly number[];
  /** The programs that kubeadm has set up on it; missing if there are none or they were not read. Plans store them only for unusual ports. */
  readonly components?: readonly NodeComponent[];
  /** Missing unless its CNI config was read, and is that of a plain bridge. Plans do not store it. */
  readonly cni?: { readonly bridge: LinkName; readonly mtu?: number };
  /** On the one server that was asked for its cluster's objects. Plans do not store them. */
  readonly flannel?: FlannelObjects;
  /** On each node of a cluster with such a pod network, for `check` and plans. */
  readonly podNetwork?: PodNetworkSetup;
  /** The DNS servers that it used when it was read; missing if they were not queried. Plans do not store them. */
  readonly dnsServers?: readonly DnsServer[];
  /** Missing if it was not read. Plans do not store it. */
  readonly traffic?: Traffic;
  /** Missing where there are no such links, or their peers were not read. */
  readonly wireguard?: readonly WireguardLink[];
  /** The firewalls that were read; missing if there are none. */
  readonly firewall?: Firewall;
  /** Firewalls whose effect is unknown; missing if there are none. */
  readonly filter?: UnknownFilter;
  /**
   * The software that owns parts of this network. Missing if not stated, as in plan files of older versions: then everything counts as
   * the host's.
   */
  readonly owners?: HostOwners;
  /** The addresses that a program may give it or take away at any moment, whether or not it has them now. Only plans note them. */
  readonly elected?: readonly ElectedAddress[];
  /** What makes this host's behaviour uncertain; a walk that depends on it is `unknown`. */
  readonly unmodelled: readonly Issue[];
}

/**
 * What a host has once more for IPv6. Routes have the scope that IPv4 would give them, and one row for each next hop. The kernel's
 * multicast and anycast routes are left out. `unmodelled` adds to the host's.
 */
export type Ipv6Stack = Pick<
  Host,
  | "addresses"
  | "routes"
  | "rules"
  | "neighbours"
  | "sysctls"
  | "overlay"
  | "firewall"
  | "filter"
  | "unmodelled"
>;

/** A DNS server that a host uses, and whether it replied to that host. */
export interface DnsServer {
  /** IPv4 or IPv6. */
  readonly address: string;
  readonly answers: boolean;
}

/** Rules that may drop, translate or mark packets, or that were not read: only packets that meet them are uncertain. */
export interface UnknownFilter {
  /** What was found, or not read. */
  readonly issue: Issue;
  /** Whether they may see frames that a bridge of the host hands from port to port (`br_netfilter`, nft's family `bridge`). */
  readonly seesBridged: boolean;
}

export type { AnnouncedAddress, ElectedAddress, HostOwners, NodeMove, NodeMoves } from "./host-owners.js";

export type Scope = "global" | "site" | "link" | "host" | "nowhere";

/** An address on a link, as `ip addr` prints it. */
export interface Address {
  readonly link: LinkName;
  readonly ip: Ip;
  readonly length: number;
  /** The other end of a point-to-point address (`peer`), else null. */
  readonly peer: Ip | null;
  readonly broadcast: Ip | null;
  readonly scope: Scope;
  /** IFA_F_SECONDARY: another address of the same network on this link came first. */
  readonly isSecondary: boolean;
  /** IFA_F_NOPREFIXROUTE: no connected route comes with it. */
  readonly hasNoPrefixRoute: boolean;
  /** IPv6 only; missing: static. `kernel`: its own link-local or ::1. `dynamic`: by advertisement or DHCPv6. `temporary`: RFC 8981. */
  readonly origin?: "kernel" | "dynamic" | "temporary";
  /** IPv6 only: it cannot be used, because duplicate address detection is running or has found another host. */
  readonly dad?: "tentative" | "failed";
  /** IPv6 only: its preferred lifetime is over, so it is a source only as a last resort. */
  readonly isDeprecated?: true;
  readonly source: Source | null;
}

/** The types that a route may have: ip-route(8). */
export const ROUTE_TYPES = [
  "unicast",
  "local",
  "broadcast",
  "multicast",
  "blackhole",
  "unreachable",
  "prohibit",
  "throw",
  "anycast",
] as const;

export type RouteType = (typeof ROUTE_TYPES)[number];

/** One of several next hops of a route. */
export interface NextHop {
  readonly gateway: Ip | null;
  readonly link: LinkName | null;
  readonly isOnlink: boolean;
}

/** A route with its next hop, the first one where there are several. */
export interface Route {
  readonly table: number;
  readonly type: RouteType;
  readonly destination: Prefix;
  /** IPv6 only: the route is for packets from this network. Missing: from anywhere. */
  readonly from?: Prefix;
  readonly gateway: Ip | null;
  /** null for types that name no device (blackhole and its siblings). */
  readonly link: LinkName | null;
  /** Priority; lower wins among routes of one prefix. */
  readonly metric: number;
  readonly scope: Scope;
  /** The preferred source address (`src`). */
  readonly preferredSource: Ip | null;
  /** All next hops, where there are several: a hash of the packet chooses. */
  readonly nextHops?: readonly NextHop[];
  /** RTNH_F_ONLINK: the gateway is taken to be a neighbour on the link. */
  readonly isOnlink: boolean;
  /** RTNH_F_DEAD: the link is down and the route not in use. */
  readonly isDead: boolean;
  /** What else `ip -j route` prints of it, such as `initcwnd`, `mtu` and `nhid`. The data plane does not follow them. Missing: none. */
  readonly options?: Readonly<Record<string, string>>;
  /** `kernel`, `boot`, `static`, `dhcp`, ... as `ip route` prints it. */
  readonly protocol: string;
  readonly source: Source | null;
}

export type RuleAction =
  | { readonly kind: "lookup"; readonly table: number; readonly suppressPrefixLength: number | null }
  | { readonly kind: "blackhole" }
  | { readonly kind: "unreachable" }
  | { readonly kind: "prohibit" }
  /** Looks in the table of the packet's VRF; other packets do not meet it. */
  | { readonly kind: "l3mdev" }
  /** An action or selector outside the model; the rule's match makes the look-up `unknown`. */
  | {
      readonly kind: "unmodelled";
      readonly text: string;
      /** Only packets of a VRF's links meet it (`l3mdev`). */
      readonly isOfVrf?: true;
    };

/** A routing policy rule; ip-rule(8). A null selector matches everything. */
export interface Rule {
  readonly priority: number;
  readonly isInverted: boolean;
  readonly from: Prefix | null;
  readonly to: Prefix | null;
  /** Incoming link; `lo` stands for packets of the host itself. */
  readonly incoming: LinkName | null;
  readonly outgoing: LinkName | null;
  readonly mark: { readonly value: number; readonly mask: number } | null;
  readonly action: RuleAction;
}

/** The rules of a new namespace. */
export const DEFAULT_RULES: readonly Rule[] = [
  lookupRule(0, LOCAL_TABLE),
  lookupRule(32766, MAIN_TABLE),
  lookupRule(32767, DEFAULT_TABLE),
];

function lookupRule(priority: number, table: number): Rule {
  return {
    priority,
    isInverted: false,
    from: null,
    to: null,
    incoming: null,
    outgoing: null,
    mark: null,
    action: { kind: "lookup", table, suppressPrefixLength: null },
  };
}

/** One entry of the neighbour (ARP) cache. */
export interface Neighbour {
  readonly link: LinkName;
  readonly ip: Ip;
  /** null if resolution failed or has not finished. */
  readonly mac: Mac | null;
  /** `permanent`, `noarp`, `reachable`, `stale`, `delay`, `probe`, `failed`, `incomplete`, in lower case. */
  readonly state: string;
  /** An entry of `ip neigh add proxy`: the host answers ARP for `ip` on this link. */
  readonly isProxy: boolean;
}

/** One entry of a bridge's or VXLAN link's forwarding database. */
export interface FdbEntry {
  readonly mac: Mac;
  /** The bridge port, or the VXLAN link itself. */
  readonly link: LinkName;
  /** The bridge, or null for an entry of the link's own (`self`). */
  readonly master: LinkName | null;
  readonly vlan: number | null;
  /** The remote VTEP of a VXLAN entry. */
  readonly remote: Ip | null;
  /** `permanent` or `static`: it does not age. */
  readonly isPermanent: boolean;
  /** `static`: forwarded to the port. A `permanent` entry of a bridge is an address of the bridge itself, and so is one without this. */
  readonly isStatic?: boolean;
  /** `sticky`: the entry stays at its port wherever frames of its address come from (net/bridge/br_fdb.c, br_fdb_update). */
  readonly isSticky?: boolean;
}

/** The part of a host's network that other software manages. */
export type OwnedPart = Pick<
  Host,
  "links" | "addresses" | "routes" | "rules" | "neighbours" | "fdb" | "overlay"
>;
