import { FAMILIES, type Family, IPV4, type Ip, type Mac } from "#model/ip/index.js";
import { familyOfHost, isIpv6Read, viewOf, withWholeView } from "../family-view.js";
import { type FdbEntry, type Host, MAIN_TABLE, type Neighbour, type Route } from "../host.js";
import type { HostId } from "../identifiers.js";
import { type Group, groupBy, grouped } from "../maps.js";
import { memoized } from "../memoized.js";
import type { OverlayNode, OverlayTable } from "../overlay.js";
import { isSameRoute } from "../route-order.js";
import type { Snapshot } from "../snapshot.js";
import { buildOverlayTable, routeToPeer } from "./entries.js";
import { findEnds, type OverlayEnd } from "./find-ends.js";

const foldFamilies = memoized((all: Snapshot["hosts"]): Snapshot["hosts"] => FAMILIES.reduce(foldHosts, all));

/**
 * The same network with one table for each cluster in place of flannel's written-out entries; writing it out gives them back. An entry that is
 * missing, or is not what its peer announces, stays a fact of its host. A snapshot that has tables already comes back as it is.
 */
export function foldOverlays(snapshot: Snapshot): Snapshot {
  const hosts = foldFamilies(snapshot.hosts);
  return hosts === snapshot.hosts ? snapshot : { ...snapshot, hosts };
}

function foldHosts(hosts: Snapshot["hosts"], family: Family): Snapshot["hosts"] {
  const all = [...hosts.values()]
    .filter((host) => family === IPV4 || isIpv6Read(host))
    .map((host) => viewOf(host, family));
  if (all.some(({ overlay }) => overlay !== undefined)) return hosts;
  const folded = findClusters(findEnds(all)).flatMap((ends) => {
    const table = buildOverlayTable(
      ends[0].node.mac === null ? "host-gw" : "vxlan",
      ends.map(({ node }) => node),
    );
    return ends.map(
      (end) =>
        [end.state.id, withWholeView(hosts.get(end.state.id) ?? end.state, foldEnd(end, table))] as const,
    );
  });
  return folded.length === 0 ? hosts : new Map([...hosts, ...folded]);
}

/**
 * Two ends are in one cluster if one holds entries for the other. A cluster is not folded if two ends claim the same pod network or MAC
 * address.
 */
function findClusters(ends: readonly OverlayEnd[]): readonly Group<OverlayEnd>[] {
  const leaders = new Map<OverlayEnd, OverlayEnd>();
  const leaderOf = (end: OverlayEnd): OverlayEnd => {
    const next = leaders.get(end);
    const leader = next === undefined ? end : leaderOf(next);
    if (next !== undefined) leaders.set(end, leader);
    return leader;
  };
  for (const end of ends) {
    const held = indexEntries(end);
    const own = leaderOf(end);
    for (const peer of ends) {
      if (isSameKind(end, peer) && leaderOf(peer) !== own && entriesFor(held, peer.node) !== null)
        leaders.set(leaderOf(peer), own);
    }
  }
  return grouped(ends, leaderOf).filter((cluster) => cluster.length > 1 && areDistinct(cluster));
}

function isSameKind({ node: one }: OverlayEnd, { node: other }: OverlayEnd): boolean {
  return (one.mac === null) === (other.mac === null);
}

function areDistinct(ends: readonly OverlayEnd[]): boolean {
  const macs = ends.flatMap(({ node }) => node.mac ?? []);
  const subnets = new Set(ends.map(({ node }) => node.subnet.address));
  return subnets.size === ends.length && new Set(macs).size === macs.length;
}

function foldEnd(end: OverlayEnd, table: OverlayTable): Host {
  const { state, link } = end;
  const held = indexEntries(end);
  const taken = new Set<Entry>();
  const apart: HostId[] = [];
  for (const peer of table.nodes) {
    if (peer.host === state.id) continue;
    const entries = entriesFor(held, peer);
    if (entries === null) apart.push(peer.host);
    else for (const entry of entries) taken.add(entry);
  }
  const isKept = (entry: Entry): boolean => !taken.has(entry);
  const source = state.routes.find((route) => taken.has(route))?.source ?? null;
  return {
    ...state,
    routes: state.routes.filter(isKept),
    neighbours: state.neighbours.filter(isKept),
    fdb: state.fdb.filter(isKept),
    overlay: { table, link, apart, source },
  };
}

type Entry = Route | Neighbour | FdbEntry;

/** What a host has in the places of flannel's entries. */
interface HeldEntries {
  readonly link: OverlayEnd["link"];
  readonly routes: ReadonlyMap<Ip, Group<Route>>;
  readonly neighbours: ReadonlyMap<Ip, Group<Neighbour>>;
  readonly fdb: ReadonlyMap<Mac, Group<FdbEntry>>;
}

function indexEntries({ state, link }: OverlayEnd): HeldEntries {
  const routes = state.routes.filter(
    ({ table, metric }) => table === MAIN_TABLE && metric === familyOfHost(state).defaultMetric,
  );
  const neighbours = state.neighbours.filter((entry) => entry.link === link);
  const fdb = state.fdb.filter((entry) => entry.link === link);
  return {
    link,
    routes: groupBy(routes, ({ destination }) => destination.address),
    neighbours: groupBy(neighbours, ({ ip }) => ip),
    fdb: groupBy(fdb, ({ mac }) => mac),
  };
}

/** The entries for a peer if all are present, each alone in its slot and exactly as flannel writes it; otherwise null. */
function entriesFor({ link, routes, neighbours, fdb }: HeldEntries, peer: OverlayNode): Entry[] | null {
  const { subnet, mac, address } = peer;
  const route = only(routes.get(subnet.address)?.filter((one) => one.destination.length === subnet.length));
  if (route === null || route.isDead || route.nextHops !== undefined) return null;
  if (!isSameRoute(route, routeToPeer({ link, source: null }, peer))) return null;
  if (mac === null) return [route];
  const [neighbour, entry] = [only(neighbours.get(subnet.address)), only(fdb.get(mac))];
  if (neighbour?.mac !== mac || neighbour.state !== "permanent" || neighbour.isProxy) return null;
  return entry?.remote === address && isPlain(entry) ? [route, neighbour, entry] : null;
}

function isPlain({ master, vlan, isPermanent, isStatic, isSticky }: FdbEntry): boolean {
  return master === null && vlan === null && isPermanent && isStatic !== true && isSticky !== true;
}

function only<T>(values: readonly T[] | undefined): T | null {
  return values?.length === 1 ? (values[0] ?? null) : null;
}
