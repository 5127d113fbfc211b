import {
  compareIps,
  type Family,
  familyOf,
  formatIp,
  type Ip,
  lastIpOf,
  networkPart,
  offsetIp,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import type { HostId } from "../identifiers.js";
import type { Source } from "../issue.js";

/** The programs that give addresses to Services of type LoadBalancer. */
export type BalancerProgram = "MetalLB" | "kube-vip" | "Cilium" | "ServiceLB";

/** A Kubernetes object that decides the addresses of such Services, reduced to the keys that do. None of those holds a secret. */
export interface BalancerObject {
  /** A `setting` is read in full, and a plan may write it. Of the others, only a part is known, and of `values` for Helm or kustomize just the ranges. */
  readonly role: "setting" | "values" | "legacy-config" | "service" | "evidence";
  /** null if it belongs to none, as a Service does. */
  readonly program: BalancerProgram | null;
  readonly apiVersion: string;
  readonly kind: string;
  /** Empty if it has none, or if its manifest leaves that to kustomize. */
  readonly namespace: string;
  readonly name: string;
  /** As in the object's JSON, except that MetalLB's legacy ConfigMap has its parsed `address-pools` here. */
  readonly content: Readonly<Record<string, unknown>>;
  /** A digest of the BGP settings in its manifest that `content` leaves out, such as a password. No plan writes those. */
  readonly withheld?: string;
  /** For a Service: what may differ at the next reading, so no plan depends on it. Missing if it was not read. */
  readonly reported?: ServiceReport;
  /** The server that reported it; null for a manifest. */
  readonly server: HostId | null;
  readonly source: Source;
}

/** The state of a Service when its cluster was read. */
export interface ServiceReport {
  /** It has a ready endpoint. */
  readonly isReady: boolean;
  /** The nodes that MetalLB names for it, with their interfaces if it uses only some. Missing if MetalLB names none for any Service. */
  readonly speakers?: readonly { readonly node: string; readonly interfaces: readonly string[] }[];
}

/** Consecutive addresses, including both ends. */
export interface AddressRange {
  readonly first: Ip;
  readonly last: Ip;
}

/** The addresses that a program may give to Services. */
export interface AddressPool {
  readonly name: string;
  readonly object: BalancerObject;
  readonly ranges: readonly AddressRange[];
  /** The programs that answer ARP for its addresses. */
  readonly announcers: readonly BalancerProgram[];
  /** BGP or a routing daemon announces it, so it needs no subnet. */
  readonly isRouted: boolean;
  /** Each Service of its program has a `loadBalancerClass`. */
  readonly isOfClass?: true;
}

/** A Service of type LoadBalancer. */
export interface BalancedService {
  readonly object: BalancerObject;
  readonly assigned: readonly Ip[];
  readonly requested: readonly Ip[];
  /** The MetalLB pool that it asks for; empty if any will do. */
  readonly pool: string;
  /** The program that announces its addresses; null if none is known. kube-vip counts first, since it also puts them on an interface. */
  readonly announcer: BalancerProgram | null;
  /** A program is set up to answer ARP for its addresses. */
  readonly isInLayer2: boolean;
  /** BGP or a routing daemon is set up to announce them. */
  readonly isRouted: boolean;
}

/** What a change does to the addresses of Services. */
export interface ServiceMoves {
  /** The addresses that leave their pools. */
  readonly lost: readonly AddressRange[];
  /** A Service in such a range is to get its old address plus the offset, which may be 0. */
  readonly carried: readonly { readonly range: AddressRange; readonly offset: bigint }[];
  /** The Services that change too, as "web/shop", with the addresses that they request. */
  readonly edited: readonly { readonly name: string; readonly from: Ip | null; readonly to: Ip | null }[];
}

/** A pool, or a document with one, that could not be read. */
export interface UnreadPool {
  readonly why: string;
  /** Changes with the text that was not understood. */
  readonly digest: string;
  readonly source: Source;
}

/** What manifests and clusters say about load balancers. */
export interface Balancers {
  readonly objects: readonly BalancerObject[];
  readonly pools: readonly AddressPool[];
  readonly services: readonly BalancedService[];
  readonly unread: readonly UnreadPool[];
  /** The variables of pools that could not be filled in. */
  readonly unreadVariables?: readonly UnreadPool[];
  /** The lines outside manifests from which addresses were taken. */
  readonly valueLines?: readonly Source[];
  /** A template or Helm values set up BGP, for unknown pools. */
  readonly hasBgp?: boolean;
  /** A server was asked, so an object that none reported does not exist. */
  readonly isCollected?: boolean;
}

/** A subnet that all nodes leave for another. Its pools and virtual IPs go with them. */
export interface SubnetMove {
  readonly from: Prefix;
  readonly to: Prefix;
}

/** Whether a range contains an address. */
export function isInRange({ first, last }: AddressRange, ip: Ip): boolean {
  return compareIps(first, ip) <= 0 && compareIps(ip, last) <= 0;
}

/** The ranges of one family. */
export function rangesIn(ranges: readonly AddressRange[], family: Family): readonly AddressRange[] {
  return ranges.filter(({ first }) => familyOf(first) === family);
}

/** Whether two lists of ranges have an address in common. */
export function shareAddresses(some: readonly AddressRange[], others: readonly AddressRange[]): boolean {
  return some.some((one) =>
    others.some((other) => compareIps(one.first, other.last) <= 0 && compareIps(other.first, one.last) <= 0),
  );
}

/** The addresses of some ranges that are in none of the others. */
export function subtractRanges(
  ranges: readonly AddressRange[],
  others: readonly AddressRange[],
): readonly AddressRange[] {
  const cut = (range: AddressRange, hole: AddressRange): readonly AddressRange[] =>
    shareAddresses([range], [hole])
      ? [
          ...(compareIps(range.first, hole.first) < 0
            ? [{ first: range.first, last: offsetIp(hole.first, -1) }]
            : []),
          ...(compareIps(hole.last, range.last) < 0
            ? [{ first: offsetIp(hole.last, 1), last: range.last }]
            : []),
        ]
      : [range];
  return others.reduce((left, hole) => left.flatMap((range) => cut(range, hole)), ranges);
}

/** All addresses of the network that holds an address. */
export function rangeOfNetwork(ip: Ip, length: number): AddressRange {
  return { first: networkPart(ip, length), last: lastIpOf(prefix(ip, length)) };
}

/** "10.0.0.5, 10.0.0.240-10.0.0.250". */
export function formatRanges(ranges: readonly AddressRange[]): string {
  return ranges.map(({ first, last }) => [...new Set([first, last])].map(formatIp).join("-")).join(", ");
}

/** "MetalLB pool `lan`". */
export function namePool({ object, name }: AddressPool): string {
  return `${object.program} pool ${object.role === "values" ? "in " : ""}\`${name}\``;
}

/** "web/shop". */
export function nameObject({ namespace, name }: BalancerObject): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

/** Whether an object is a BGP peer of MetalLB. Calico's have the same `kind`. */
export function isMetalLbPeer({ program, kind }: BalancerObject): boolean {
  return program === "MetalLB" && kind === "BGPPeer";
}

/** Whether two objects may be versions of one. A manifest leaves its cluster open, and sometimes its namespace. */
export function isSameObject(one: BalancerObject, other: BalancerObject): boolean {
  const agree = (key: "namespace" | "server"): boolean => !one[key] || !other[key] || one[key] === other[key];
  return (
    one.name === other.name &&
    one.kind === other.kind &&
    one.program === other.program &&
    agree("namespace") &&
    agree("server")
  );
}
