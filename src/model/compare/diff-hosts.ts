import { isMulticastIp } from "#model/ip/index.js";
import { areOverlaysAlike } from "../flannel/alike.js";
import { writeOutPart } from "../flannel/write-out.js";
import type { FdbEntry, Host, Neighbour, OwnedPart } from "../host.js";
import { diffList, type Sides } from "./diff-list.js";
import { differingRoutes, misplacedRoutes } from "./differing-routes.js";
import {
  type ClusterFact,
  counts,
  type HostDifference,
  type Ignored,
  type Listed,
} from "./host-difference.js";
import { isSameValue } from "./same-value.js";
import { sysctlKeys, sysctlValue } from "./sysctl-value.js";

/** The lists of a host, or some of them; a list that is left out is empty. */
export type HostLists = Partial<OwnedPart>;

/**
 * The one comparison of two states of a host. Every field of every link, address, route, rule and entry counts, except its source and
 * what the caller ignores. A host follows its peers' announcements by itself, so they are not a difference.
 */
export function diffHosts(before: Host, after: Host, ignored: Ignored = {}): readonly HostDifference[] {
  return [...eachDifference(before, after, ignored)];
}

/** Whether `diffHosts` is empty. It stops at the first difference. */
export function areHostsSame(before: Host, after: Host, ignored: Ignored = {}): boolean {
  return before === after || eachDifference(before, after, ignored).next().done === true;
}

/** `diffHosts` for the lists alone, without flannel's table. */
export function diffLists(
  before: HostLists,
  after: HostLists,
  ignored: Ignored = {},
): readonly HostDifference[] {
  return [...eachOfLists(before, after, ignored)];
}

/** Entries that stay until they are removed. The kernel makes its own for loopback, multicast and broadcast (net/ipv4/arp.c, arp_constructor). */
function isConfigured({ link, ip, mac, state, isProxy }: Neighbour): boolean {
  if (state !== "noarp") return isProxy || state === "permanent";
  return link !== "lo" && !isMulticastIp(ip) && mac !== "ff:ff:ff:ff:ff:ff";
}

/** Entries that were set, not learnt. */
function isStatic({ remote }: FdbEntry): boolean {
  return remote !== null;
}

/** Whether both were started with the same node address, as far as it is noted. */
export function isSameNode({ owners: one }: Host, { owners: other }: Host): boolean {
  return (["nodeIp", "serversAt"] as const).every(
    (key) => one?.[key] === undefined || other?.[key] === undefined || one[key] === other[key],
  );
}

function* eachDifference(before: Host, after: Host, ignored: Ignored): Generator<HostDifference> {
  if (areOverlaysAlike(before.overlay, after.overlay)) yield* eachOfLists(before, after, ignored);
  else if (mayWriteOutAlike(before, after))
    yield* eachOfLists(writeOutPart(before.id, before), writeOutPart(before.id, after), ignored);
  else {
    yield* eachOfLists(before, after, ignored);
    if (counts("overlay", ignored)) yield { kind: "overlay" };
  }
  if (counts("sysctl", ignored)) yield* eachSysctl(before, after, ignored);
  if (counts("cluster", ignored))
    for (const fact of differingClusterFacts(before, after)) yield { kind: "cluster", fact };
}

/** Writing a table out costs an entry for each node, so it is done only where the result can be the same. */
function mayWriteOutAlike(one: OwnedPart, other: OwnedPart): boolean {
  const count = ({ routes, overlay }: OwnedPart): number =>
    routes.length + (overlay === undefined ? 0 : overlay.table.nodes.length - 1 - overlay.apart.length);
  const areApart =
    one.overlay !== undefined && other.overlay !== undefined && one.overlay.link !== other.overlay.link;
  return !areApart && count(one) === count(other);
}

function* eachOfLists(before: HostLists, after: HostLists, ignored: Ignored): Generator<HostDifference> {
  const neighboursOf = ({ neighbours = [] }: HostLists): readonly Neighbour[] =>
    ignored.learnt ? neighbours.filter(isConfigured) : neighbours;
  const fdbOf = ({ fdb = [] }: HostLists): readonly FdbEntry[] =>
    ignored.learnt ? fdb.filter(isStatic) : fdb;
  yield* diffList("link", [before.links ?? [], after.links ?? []], ignored);
  yield* diffList("address", [before.addresses ?? [], after.addresses ?? []], ignored);
  yield* diffRoutes([before.routes ?? [], after.routes ?? []], ignored);
  yield* diffList("rule", [before.rules ?? [], after.rules ?? []], ignored);
  yield* diffList("neighbour", [neighboursOf(before), neighboursOf(after)], ignored);
  yield* diffList("fdb", [fdbOf(before), fdbOf(after)], ignored);
}

function diffRoutes([before, after]: Sides<Listed["route"]>, ignored: Ignored): readonly HostDifference[] {
  if (!counts("route", ignored)) return [];
  const sides = differingRoutes(before, after, new Set(ignored.fields?.route));
  const misplaced = counts("route-order", ignored) ? misplacedRoutes(...sides) : [];
  return [
    ...diffList("route", sides, ignored).filter(({ kind }) => kind !== "order" || misplaced.length === 0),
    ...misplaced.map((route) => ({ kind: "route-order", route }) as const),
  ];
}

function* eachSysctl(old: Host, next: Host, { foreignSysctls }: Ignored): Generator<HostDifference> {
  if (old.sysctls === next.sysctls) return;
  const keys = foreignSysctls
    ? sysctlKeys(old, next)
    : new Set([...next.sysctls.keys(), ...old.sysctls.keys()]);
  for (const key of keys) {
    const [before, after] = [sysctlValue(old, key), sysctlValue(next, key)];
    if (before !== after) yield { kind: "sysctl", key, before, after };
  }
}

/** Live state lacks some of them; those count only if both sides have them. */
function differingClusterFacts(before: Host, after: Host): readonly ClusterFact[] {
  const [old, next] = [before.owners, after.owners];
  const facts: readonly (readonly [ClusterFact, boolean])[] = [
    ["etcd-peer", after.etcdPeer === undefined || after.etcdPeer === before.etcdPeer],
    ["etcd-move", before.etcdMove?.isListed === after.etcdMove?.isListed],
    ["announced", old === undefined || next === undefined || isSameValue(old.announced, next.announced)],
    ["node-ip", isSameNode(before, after)],
    [
      "settings",
      old?.settings === undefined || next?.settings === undefined || isSameValue(old.settings, next.settings),
    ],
  ];
  return facts.filter((fact) => !fact[1]).map(([fact]) => fact);
}
