import { familyOf, type Ip, isIPv6, type Mac, type OfIpv6, type Prefix } from "#model/ip/index.js";
import type {
  Address,
  AnnouncedAddress,
  FdbEntry,
  Neighbour,
  OwnedPart,
  Route,
  Rule,
  Scope,
} from "./host.js";
import type { SettingsStep } from "./host-setting.js";
import type { LinkName } from "./identifiers.js";
import { DEFAULT_MTU, type Link } from "./link.js";

/**
 * One change of a host's network state that the kernel carries out or refuses as a whole. Each ends in a stage of its
 * own: there is no operation that does two of these at once.
 */
export type Operation =
  | { readonly kind: "link-add"; readonly link: Link }
  | { readonly kind: "link-delete"; readonly link: LinkName }
  | { readonly kind: "link-up"; readonly link: LinkName }
  | { readonly kind: "link-down"; readonly link: LinkName }
  | { readonly kind: "link-mtu"; readonly link: LinkName; readonly mtu: number }
  | { readonly kind: "link-mac"; readonly link: LinkName; readonly mac: Mac }
  | { readonly kind: "link-master"; readonly link: LinkName; readonly master: LinkName | null }
  /** One of `Link.attributes`, or `bond.mode` or `bridge.vlan_filtering`, changed in place. */
  | { readonly kind: "link-set"; readonly link: LinkName; readonly attribute: string; readonly value: string }
  | StackOperation
  /** The same for IPv6: `ip -6`, or a sysctl below `net.ipv6.`. */
  | { readonly kind: "ipv6"; readonly operation: OfIpv6<StackOperation> }
  | { readonly kind: "fdb-append"; readonly entry: FdbEntry }
  | { readonly kind: "fdb-delete"; readonly entry: FdbEntry }
  /** `ip link set dev BRIDGE type bridge fdb_flush`: permanent and static entries stay. */
  | { readonly kind: "fdb-flush"; readonly link: LinkName }
  /** `bridge vlan add vid VLAN[-LASTVLAN]`, in one message: a VLAN that the port has already gets these flags. Only one VLAN may be a PVID. */
  | {
      readonly kind: "bridge-vlan-add";
      /** A port, or with `isSelf` the bridge itself. */
      readonly link: LinkName;
      readonly vlan: number;
      /** The end of the range, `vlan` for one VLAN alone. */
      readonly lastVlan: number;
      readonly isPvid: boolean;
      readonly isUntagged: boolean;
      readonly isSelf: boolean;
    }
  /** `bridge vlan del vid VLAN[-LASTVLAN]`. */
  | {
      readonly kind: "bridge-vlan-delete";
      readonly link: LinkName;
      readonly vlan: number;
      readonly lastVlan: number;
      readonly isSelf: boolean;
    }
  | EtcdOperation
  | CutoverOperation
  /** An address becomes the newest of its link, which IPv4 lists last and IPv6 first, and its routes come back. It is one batch. */
  | { readonly kind: "address-last"; readonly address: Address; readonly routes: readonly Route[] }
  /**
   * Software lays its own part of the host's network anew, and then it is as `expected` has it: no command does it. `isRestart`: a service
   * has to start again for it; else it hears by itself of what others have changed. `isLease`: it is the DHCP client, and not what lays the pod
   * network.
   */
  | {
      readonly kind: "owner-acts";
      readonly service: string | null;
      readonly isRestart: boolean;
      readonly isLease?: true;
      /** The service restarts with the files that it has, because its new ones belong to a later part of the change. */
      readonly keepsFiles?: true;
      /** The same restart is an `etcd-restart` at this address. */
      readonly etcdPeer?: Ip;
      /** The node address that the service starts with, where `owners.nodeIp` notes one. */
      readonly nodeIp?: Ip;
      /** The same for `owners.serversAt`. */
      readonly serversAt?: "old" | "new";
      /** It acts because its settings change. */
      readonly settings?: SettingsStep;
      readonly announced: AnnouncedAddress | null;
      readonly expected: OwnedPart;
      /** The same for IPv6; missing if that stays as it is. */
      readonly ipv6?: OfIpv6<OwnerResult>;
    };

/** What an `owner-acts` leaves in one family. */
export interface OwnerResult {
  readonly nodeIp?: Ip;
  readonly announced: AnnouncedAddress | null;
  readonly expected: OwnedPart;
}

/** The results of an `owner-acts`, IPv4's first; empty for other operations. */
export function ownerResults(step: Operation): readonly OwnerResult[] {
  if (step.kind !== "owner-acts") return [];
  return step.ipv6 === undefined ? [step] : [step, step.ipv6];
}

/** What exists once for each family. It acts on the family of the host value that it is applied to; see `viewOf`. */
export type StackOperation =
  /** `ip addr add`; `isSecondary` of the address is ignored, the kernel decides it. IPv6 gets `nodad` unless `dad` is set. */
  | { readonly kind: "address-add"; readonly address: Address }
  /** `ip addr del IP/LENGTH`; an address that has a peer is found only with it. */
  | {
      readonly kind: "address-delete";
      readonly link: LinkName;
      readonly ip: Ip;
      readonly length: number;
      readonly peer?: Ip | null;
    }
  /** `ip route add`: refused where a route of this prefix, table and metric is there. */
  | { readonly kind: "route-add"; readonly route: Route }
  /** `ip route append`: behind the routes of this prefix, table and metric. */
  | { readonly kind: "route-append"; readonly route: Route }
  /** `ip route replace`: takes the place of the first route of this prefix, table and metric in one step. */
  | { readonly kind: "route-replace"; readonly route: Route }
  | { readonly kind: "route-delete"; readonly route: RouteKey }
  | { readonly kind: "rule-add"; readonly rule: Rule }
  | { readonly kind: "rule-delete"; readonly rule: Rule }
  | { readonly kind: "neighbour-replace"; readonly neighbour: Neighbour }
  /** `ip neigh del`, or `ip neigh del proxy`. */
  | {
      readonly kind: "neighbour-delete";
      readonly link: LinkName;
      readonly ip: Ip;
      readonly isProxy?: boolean;
    }
  /** `ip neigh flush [dev LINK]`: permanent and noarp entries stay. */
  | { readonly kind: "neighbour-flush"; readonly link: LinkName | null }
  /** `ip route flush cache`: what redirects and path MTU messages taught is forgotten; no route changes. */
  | { readonly kind: "route-cache-flush" }
  /** IPv6 only: waits until duplicate address detection has passed, and fails if it does not. */
  | { readonly kind: "address-wait"; readonly link: LinkName; readonly ip: Ip }
  /** IPv6 only: `ip addr change`, which sets `isDeprecated` and `hasNoPrefixRoute`, and makes the address static. */
  | { readonly kind: "address-change"; readonly address: Address }
  /** `sysctl -w net.ipv4.KEY=VALUE`; the key is written without `net.ipv4.`. */
  | { readonly kind: "sysctl"; readonly key: string; readonly value: number };

/** The operations between these two cut the host off, and therefore run as one batch. */
export type CutoverOperation =
  | { readonly kind: "cutover-begin" }
  /** `links` announce their addresses by gratuitous ARP. `awaitsOwner`: the gap of the pods lasts until the next `owner-acts`. */
  | { readonly kind: "cutover-end"; readonly links: readonly LinkName[]; readonly awaitsOwner: boolean };

/** What the operator does to a host's etcd member; it changes no packet's path. */
export type EtcdOperation =
  /** It gets a new peer address at once (`etcdctl member update`, and a restart): outside k3s, and in plan files of older versions. */
  | { readonly kind: "etcd-peer"; readonly ip: Ip }
  /** k3s restarts at `oldIp`, told to name these addresses in its certificates (`tls-san`). */
  | {
      readonly kind: "etcd-certificates";
      readonly oldIp: Ip;
      readonly newIp: Ip;
      readonly names: "old" | "both";
    }
  /** These addresses become its peer URLs (MemberUpdate), without a restart. */
  | {
      readonly kind: "etcd-urls";
      readonly oldIp: Ip;
      readonly newIp: Ip;
      readonly names: "old" | "both" | "new";
    }
  /** k3s restarts with this `node-ip`. */
  | { readonly kind: "etcd-restart"; readonly ip: Ip };

/** What `ip route del` matches: null selectors match any; the first route that fits is removed (net/ipv4/fib_trie.c, fib_table_delete). */
export interface RouteKey extends Pick<Route, "from"> {
  readonly table: number;
  readonly destination: Prefix;
  readonly type: Route["type"] | null;
  readonly gateway: Ip | null;
  readonly link: LinkName | null;
  readonly metric: number | null;
  readonly scope: Scope | null;
}

/** The route that an operation adds, appends or puts in place of another; null for other operations. */
export function installedRoute(step: Operation): Route | null {
  const { kind } = step;
  return kind === "route-add" || kind === "route-append" || kind === "route-replace" ? step.route : null;
}

/** The commands of an `address-last`. In IPv6 the routes only lose their source address. */
export function readdOperations(address: Address, routes: readonly Route[]): readonly StackOperation[] {
  const kind = isIPv6(address.ip) ? "route-replace" : "route-append";
  return [
    { kind: "address-delete", ...address },
    { kind: "address-add", address },
    ...routes.map((route) => ({ kind, route }) as const),
  ];
}

/** Builds the records that have many fields, with the defaults that `ip` gives them. */
export const operation = { link: buildLink, address: buildAddress, route: buildRoute } as const;

function buildLink({ attributes = {}, ...given }: Pick<Link, "name" | "type"> & Partial<Link>): Link {
  return {
    mac: null,
    mtu: DEFAULT_MTU,
    isUp: false,
    hasCarrier: false,
    master: null,
    isNoArp: false,
    source: null,
    ...(Object.keys(attributes).length > 0 && { attributes }),
    ...given,
  };
}

function buildAddress(given: Pick<Address, "link" | "ip" | "length"> & Partial<Address>): Address {
  return {
    peer: null,
    broadcast: null,
    scope: "global",
    isSecondary: false,
    hasNoPrefixRoute: false,
    source: null,
    ...given,
  };
}

function buildRoute(given: Pick<Route, "destination"> & Partial<Route>): Route {
  const type = given.type ?? "unicast";
  const isDirect = (given.gateway ?? null) === null && type === "unicast";
  return {
    table: 254,
    type,
    gateway: null,
    link: null,
    metric: familyOf(given.destination.address).defaultMetric,
    scope: isDirect ? "link" : "global",
    preferredSource: null,
    isOnlink: false,
    isDead: false,
    protocol: "boot",
    source: null,
    ...given,
  };
}
