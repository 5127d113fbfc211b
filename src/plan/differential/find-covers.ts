import { type Host, type Route, viewOf } from "#model/index.js";
import { covers, familyOf, type Prefix, samePrefix } from "#model/ip/index.js";
import { listExits } from "#model/stack/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { NetworkUse } from "#plan/uses/index.js";

/**
 * The new routes of a host into a network that a file names. Config files show neither the bridge that a container runtime makes nor the
 * routes of a tunnel, so no simulated packet meets them.
 */
export function findCovers(
  { before, after }: NetworkEnds,
  { host, network, evidence, parents = [] }: NetworkUse,
): readonly Prefix[] {
  const [was, is] = [before, after].map(({ snapshot }) => {
    const state = snapshot.hosts.get(host);
    return state && viewOf(state, familyOf(network.address));
  });
  if (evidence.kind !== "file" || was === undefined || is === undefined) return [];
  const [old, next] = [listConsulted(was), listConsulted(is)];
  const isOwn = ({ destination, gateway }: Route): boolean =>
    gateway === null && samePrefix(destination, network);
  // The containers of a macvlan are on the wire like any other machine, and simulated packets do reach that.
  const isOnWire =
    old.some((route) => isOwn(route) && route.link !== null && listExits(was, route.link).length > 0) ||
    next.some((route) => isOwn(route) && parents.some((parent) => parent === route.link));
  if (isOnWire) return [];
  const bridge = old.find(({ destination }) => samePrefix(destination, network))?.link;
  return next
    .filter(
      ({ type, destination }) => type !== "local" && type !== "broadcast" && covers(network, destination),
    )
    .filter(({ link }) => !evidence.place.endsWith(`/wireguard/${link}.conf`))
    .filter(({ link, gateway }) => link !== bridge || gateway !== null)
    .map(({ destination }) => destination)
    .filter((to) => !old.some(({ destination }) => samePrefix(destination, to)));
}

/** The routes in the tables that a rule may lead to. */
function listConsulted({ routes, rules }: Pick<Host, "routes" | "rules">): readonly Route[] {
  return routes.filter(({ table }) =>
    rules.some(
      ({ action }) => action.kind === "unmodelled" || (action.kind === "lookup" && action.table === table),
    ),
  );
}
