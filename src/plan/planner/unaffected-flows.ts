import {
  cached,
  EMPTY_PART,
  type Flow,
  type Host,
  type HostId,
  isDefaultRoute,
  isOwnDoubt,
  isSameList,
  leasesOf,
  readSysctl,
  roleOf,
  type StagedHost,
  withOwnedPart,
} from "#model/index.js";
import { contains, type Ip, isPublicIp } from "#model/ip/index.js";
import { findUnstatedExit } from "#simulate/boot/index.js";
import {
  buildSnapshotWorld,
  evaluateExits,
  evaluateFlow,
  isFilteredOut,
  lookupOwnRoute,
  packetsOf,
  type World,
} from "#simulate/dataplane/index.js";
import { type ChangeToRate, stageHosts } from "./rate-flows.js";
import { changesOnlyRoutes, findOtherTreatment } from "./same-treatment.js";

/** Whether a host was read only in part, or has a tunnel or unstated routes. */
export function isPartlyKnown(host: Host): boolean {
  return host.unmodelled.some(isOwnDoubt) || host.links.some(({ type }) => type.kind === "other");
}

/**
 * Finds the unknown flows that need not stop a plan: those of a partly read host that does not change, and those that an unchanged
 * host sends into a tunnel or along an unstated route, as to another site. Hosts may change only the routes of their own traffic. Such a
 * flow must keep its routes, or share them with one of the `outside` addresses, which are proved. The flows of a cluster or the operator
 * are never among them.
 */
export function findUnaffectedFlows(change: ChangeToRate, outside: readonly Ip[]): (flow: Flow) => boolean {
  const { before, after, changes, clusters, operator } = change;
  const staged = stageHosts(before, changes).map(({ id, stages }) => ({
    id,
    stages: [...stages, after.hosts.get(id) ?? []].flat(),
  }));
  const changed = new Set(changes.map(({ host }) => host));
  const isNode = (id: HostId): boolean => clusters.some((cluster) => roleOf(cluster, id) !== null);
  const isUnsure = (id: HostId): boolean => before.hosts.get(id)?.unmodelled.some(isOwnDoubt) === true;
  const needsUnsure = staged.some(
    ({ id }) => isUnsure(id) && (changed.has(id) || id === operator || isNode(id)),
  );
  if (needsUnsure || !changesOnlyOwnRoutes(staged, changed)) return () => false;
  const [now, then] = [buildSnapshotWorld(before), buildSnapshotWorld(after)];
  const [findOther, findUnproved] = [findOtherTreatment(staged), findOtherTreatment(staged, outside)];
  const isForCluster = ({ from, to, isService }: Flow): boolean =>
    isNode(from) && (isService === true || clusters.some(({ podCidr }) => contains(podCidr, to)));
  const isUnaffected = (flow: Flow): boolean => {
    const owners = staged.filter(({ stages }) => stages[0]?.addresses.some(({ ip }) => ip === flow.to));
    const ends = [flow.from, ...owners.map(({ id }) => id)];
    const isNeeded =
      ends.filter(isNode).length > 1 || ends.some((id) => id === operator) || isForCluster(flow);
    const exit = isNeeded ? null : findUnstatedExit(now, flow);
    const isFar = exit !== null && !changed.has(exit);
    if (!isFar && !ends.some(isUnsure)) return false;
    if (!ends.some((id) => changed.has(id)) || findOther(flow) === null) return true;
    // Other flows rely on the proof for the outside addresses.
    if (isNeeded || outside.includes(flow.to)) return false;
    return findUnproved(flow) === null && getsAsFar(now, then, flow, isFar && isPublicIp(flow.to));
  };
  const known = new Map<string, boolean>();
  return (flow) =>
    cached(known, `${flow.from} ${flow.to} ${flow.size} ${flow.port?.protocol} ${flow.port?.number}`, () =>
      isUnaffected(flow),
    );
}

/** Whether the known part of a flow's new path is as good as that of the old one. */
function getsAsFar(now: World, then: World, flow: Flow, isPublic: boolean): boolean {
  const [old, next] = [follow(now, flow), follow(then, flow)];
  // No reply is simulated, so nothing shows what a firewall does that joins the path or leaves it.
  if (!isSameList(old.firewalls, next.firewalls) || (next.isFiltered && !old.isFiltered)) return false;
  if (next.mtu < old.mtu) return false;
  // Any default route leads to the internet, but only the old exit is known to lead to a private network.
  if (isPublic && old.takesDefault && next.takesDefault) return true;
  return isSameList(old.exits, next.exits) && (old.mayBeLost || !next.mayBeLost);
}

function follow(world: World, flow: Flow) {
  const key = { host: world.indexOf.get(flow.from) ?? 0, to: flow.to, ...packetsOf(flow) };
  const stateOf = (id: HostId) => world.hosts[world.indexOf.get(id) ?? -1]?.stages[0];
  const { paths, verdicts } = evaluateFlow(world, key, false);
  const exits = evaluateExits(world, key);
  const hops = [...new Set([flow.from, ...paths.flat()])].flatMap((id) => stateOf(id) ?? []);
  const mtuTo = (state: (typeof hops)[number], to: Ip): number => {
    const found = lookupOwnRoute(state, to);
    const link = found.kind === "found" ? found.route.link : null;
    return state.host.links.find(({ name }) => name === link)?.mtu ?? Number.POSITIVE_INFINITY;
  };
  const sources = hops[0]?.host.addresses.flatMap(({ ip, scope }) => (scope === "global" ? ip : [])) ?? [];
  return {
    exits,
    mtu: Math.min(
      ...hops.flatMap((state, index) =>
        [flow.to, ...(index === 0 ? [] : sources)].map((to) => mtuTo(state, to)),
      ),
    ),
    mayBeLost: verdicts.includes("lost"),
    isFiltered: isFilteredOut(world, key),
    firewalls: [...new Set(paths.flat())].filter((id) => {
      const host = stateOf(id)?.host;
      return (host?.firewall ?? host?.filter) !== undefined;
    }),
    takesDefault: exits.every((exit) => {
      const state = stateOf(exit === "self" ? flow.from : exit);
      const found = state && lookupOwnRoute(state, flow.to);
      return found?.kind === "found" && isDefaultRoute(found.route);
    }),
  };
}

function changesOnlyOwnRoutes(staged: readonly StagedHost[], changed: ReadonlySet<HostId>): boolean {
  const own = staged.flatMap(({ stages }) => stages).map((host) => withOwnedPart(host, EMPTY_PART));
  const nextHops = new Set(own.flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
  return (
    staged.every(changesOnlyRoutes) && !own.some((host) => changed.has(host.id) && isRouter(host, nextHops))
  );
}

/** Whether other hosts may send their packets through a host. */
export function isRouter(host: Host, nextHops: ReadonlySet<Ip>): boolean {
  const addresses = host.addresses.filter(({ scope }) => scope === "global");
  const links = new Set([...addresses, ...leasesOf(host)].map(({ link }) => link));
  return (
    addresses.some(({ ip }) => nextHops.has(ip)) ||
    (links.size > 1 && readSysctl(host.sysctls, "ip_forward") !== 0)
  );
}
