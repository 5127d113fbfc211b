import {
  type Flow,
  type HostId,
  isDefaultRoute,
  isOwnDoubt,
  isSameList,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import { type Ip, isPublicIp } from "#model/ip/index.js";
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
import { findOtherTreatment } from "../reach/any-path.js";
import { changesOnlyRoutes, listChangedHosts } from "../reach/host-reach.js";
import { findRouters } from "../reach/routers.js";

/**
 * Finds the unknown flows for which the proof of an `outside` address stands, because they always share its routes. Such a flow has a
 * partly read host at one end, or an unchanged host sends it into a tunnel or along an unstated route, as to another site. Hosts may
 * change only the routes of their own traffic.
 */
export function findFarFlows(
  { before, after }: Readonly<Record<"before" | "after", Snapshot>>,
  staged: readonly StagedHost[],
  outside: readonly Ip[],
): (flow: Flow) => boolean {
  const changed = listChangedHosts(staged);
  const routers = findRouters(staged);
  if (changed.some((reach) => !changesOnlyRoutes(reach) || routers.has(reach.id))) return () => false;
  const isUnsure = (id: HostId): boolean => before.hosts.get(id)?.unmodelled.some(isOwnDoubt) === true;
  const [now, then] = [buildSnapshotWorld(before), buildSnapshotWorld(after)];
  const findUnproved = findOtherTreatment(staged, outside);
  return (flow) => {
    if (outside.includes(flow.to)) return false;
    const owners = (now.owners.get(flow.to) ?? []).flatMap((owner) => now.hosts[owner]?.id ?? []);
    const exit = findUnstatedExit(now, flow);
    const isFar = exit !== null && !changed.some(({ id }) => id === exit);
    if (!isFar && ![flow.from, ...owners].some(isUnsure)) return false;
    return findUnproved(flow) === null && getsAsFar(now, then, flow, isFar && isPublicIp(flow.to));
  };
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
