import {
  cached,
  type Exits,
  type Flow,
  type HostId,
  isMereDoubt,
  memoized,
  ownedPart,
  type Route,
} from "#model/index.js";
import { contains, type Ip, isIPv6, isPrivateIp } from "#model/ip/index.js";
import {
  evaluateExits,
  evaluateFlow,
  type FlowKey,
  isFilteredOut,
  lookupOwnRoute,
  lookupRoute,
  routeOutput,
  type World,
} from "#simulate/dataplane/index.js";

/** The outcome of a flow that leaves the fleet. */
export interface OutsideEnds {
  readonly before: Exits["exits"];
  readonly after: Exits["exits"];
  /** The sender has a route before and none after, or none to the node of these pods. A prefix that becomes on-link is no such loss. */
  readonly losesRoute: boolean;
  /** IPv6 only: the host at the exit can no longer reach the sender's source address, or has no route for packets from it. */
  readonly losesReplies: boolean;
  /** It leaves the sender before, and a rule drops it after. */
  readonly getsFiltered: boolean;
}

interface Worlds {
  readonly before: World;
  readonly after: readonly World[];
}

/** The index of the only host at which a request ends, if that is known without a walk; otherwise null. */
type OnlyExit = (world: World, key: FlowKey) => number | null;

/** Cached per flow: exits are host names, so they differ between a flow and those that it represents. */
export function memoiseExits(ends: Worlds, onlyExit: OnlyExit): (flow: Flow) => OutsideEnds | null {
  const known = new Map<string, OutsideEnds>();
  return ({ from, to }) => {
    const host = ends.before.indexOf.get(from);
    if (host === undefined) return null;
    const name = `${host} ${to}`;
    return cached(known, name, () => exitsAtEnds(ends, { host, to }, onlyExit));
  };
}

function exitsAtEnds({ before, after }: Worlds, key: FlowKey, onlyExit: OnlyExit): OutsideEnds {
  const exitsIn = (world: World): Exits["exits"] => {
    const only = onlyExit(world, key);
    const host = only === null ? undefined : world.hosts[only];
    if (host === undefined) return evaluateExits(world, key);
    return [only === key.host ? "self" : host.id];
  };
  const isRouted = hasRoute(before, key);
  const [old, next] = [exitsIn(before), [...new Set(after.flatMap(exitsIn))]];
  const missesPods = old.some(
    (exit) => exit !== "self" && !next.includes(exit) && hasPods(before, exit, key.to),
  );
  return {
    before: old,
    after: next,
    losesRoute:
      missesPods ||
      (isRouted && !after.every((world) => hasRoute(world, key) || isSetAside(before, world, key))),
    losesReplies: isIPv6(key.to) && after.some((world) => losesReplies(before, world, key)),
    getsFiltered: isRouted && after.some((world) => isFilteredOut(world, key)) && !isFilteredOut(before, key),
  };
}

/**
 * Whether a route of the sender, such as a `blackhole`, sets aside a private range that only default routes covered. Nothing shows that
 * such a range exists. The comparison of packets finds the uses in it.
 */
function isSetAside(before: World, after: World, { host, to }: FlowKey): boolean {
  const listOwnRoutes = (each: World["hosts"][number] | undefined): readonly Route[] =>
    each?.stages[0]?.host.routes.filter(
      ({ destination }) => destination.length > 1 && contains(destination, to),
    ) ?? [];
  return (
    isPrivateIp(to) &&
    listOwnRoutes(after.hosts[host]).some(({ type }) =>
      ["blackhole", "unreachable", "prohibit"].includes(type),
    ) &&
    before.hosts.every((each) => listOwnRoutes(each).length === 0)
  );
}

/** Adding an address is enough for that: the longest matching prefix wins; RFC 6724, 5. */
function losesReplies(before: World, after: World, key: FlowKey): boolean {
  const [old, next] = [sourceOf(before, key), sourceOf(after, key)];
  if (old === null || next === null) return false;
  if (isUnroutedAtExit(after, key, next) && !isUnroutedAtExit(before, key, old)) return true;
  if (old === next) return false;
  const verdictsTo = (world: World, to: Ip): readonly string[] =>
    evaluateExits(world, key).flatMap((exit) => {
      const host = exit === "self" ? undefined : world.indexOf.get(exit);
      const back = host === undefined ? null : evaluateFlow(world, { host, to }, false);
      return back === null ? [] : (back.routing ?? back.verdict);
    });
  return verdictsTo(before, old).includes("delivered") && verdictsTo(after, next).includes("lost");
}

/** OpenWrt has default routes only for its delegated prefixes. A request from another one ends at the same router, but gets no further. */
function isUnroutedAtExit(world: World, key: FlowKey, source: Ip): boolean {
  const asked = { source, destination: key.to, incoming: null, outgoing: null };
  return findSourceRouters(world).some(({ id, stages: [state] }) => {
    const kind = state && lookupRoute(state, asked).kind;
    return (kind === "none" || kind === "refused") && evaluateExits(world, key).includes(id);
  });
}

/** The hosts with source-specific routes. */
const findSourceRouters = memoized(({ hosts }: World): World["hosts"] =>
  hosts.filter(({ stages }) => stages[0]?.host.routes.some(({ from }) => from !== undefined)),
);

function sourceOf(world: World, { host, to }: FlowKey): Ip | null {
  const state = world.hosts[host]?.stages[0];
  const route = state && routeOutput(state, null, to, { pick: ([first]) => first });
  return route && "source" in route ? route.source : null;
}

/** Where a plan has no pod bridge, a node's own pod subnet ends in a blackhole route of its CNI. */
function hasPods(world: World, id: HostId, address: Ip): boolean {
  const host = world.hosts[world.indexOf.get(id) ?? -1]?.stages[0]?.host;
  const routes = host?.owners?.podNetworks.some((pods) => contains(pods, address))
    ? ownedPart(host).routes
    : [];
  return routes.some(({ type, destination }) => type === "blackhole" && contains(destination, address));
}

function hasRoute(world: World, { host, to }: FlowKey): boolean {
  const state = world.hosts[host]?.stages[0];
  const found = state && lookupOwnRoute(state, to, ([first]) => first);
  return found !== undefined && ("lease" in found ? !isMereDoubt(found.route) : found.kind === "found");
}
