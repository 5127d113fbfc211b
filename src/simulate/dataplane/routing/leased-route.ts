import {
  isMereDoubt,
  type Lease,
  type LeasedRoute,
  type LinkName,
  type LinkType,
  operation,
  type Route,
} from "#model/index.js";
import { contains, familyOf, type Ip } from "#model/ip/index.js";
import type { CompiledHost } from "./compiled-host.js";
import { type CompiledLink, compileLink } from "./compiled-link.js";
import type { UnknownWay } from "./stop.js";
import { traitsOf } from "./traits.js";

/** A lookup whose result depends on a lease. */
export interface Leased extends UnknownWay {
  readonly lease: Lease;
  readonly route: LeasedRoute;
  /** A route from the files, or from a lease on a shared wire, may also win. */
  readonly isContested: boolean;
}

interface Asked {
  readonly table: number;
  readonly destination: Ip;
  readonly outgoing: LinkName | null;
  /** Routes of a shorter prefix do not count. */
  readonly shortest: number;
  /** The table's own match. */
  readonly found: Route | null;
}

/** The lease whose route takes, or may take, precedence over the table's; otherwise null. */
export function findLeased(
  { leases }: CompiledHost,
  { table, destination, outgoing, shortest, found }: Asked,
): Leased | null {
  const fits = (route: LeasedRoute): boolean =>
    route.table === table && route.destination.length >= shortest && contains(route.destination, destination);
  const [best, ...others] = leases
    .filter(({ link }) => (outgoing ?? link) === link)
    .flatMap((lease) => lease.routes.filter(fits).map((route) => ({ lease, route })))
    .sort((one, other) => compare(one.route, other.route));
  if (best === undefined) return null;
  const { lease, route } = best;
  const order = found === null ? -1 : compare(route, found);
  // A link that has an address of its own in the leased network reaches it either way.
  const isSameWay =
    found?.link === lease.link &&
    found.gateway === null &&
    route.destination.length > 0 &&
    found.destination.length === route.destination.length;
  if (order > 0 || isSameWay) return null;
  const isTied = others.some(
    (other) =>
      other.lease.link !== lease.link && other.lease.kind === "wired" && compare(route, other.route) === 0,
  );
  return decidedBy(lease, route, order === 0 || isTied);
}

/** The lease whose own rule may match a packet for a network on its wire before the rule with this priority; otherwise null. */
export function findLeasedRule({ leases }: CompiledHost, priority: number, destination: Ip): Leased | null {
  for (const lease of leases) {
    const { networkRule: rule, kind, routes } = lease;
    if (rule === undefined || rule.priority > priority || kind !== "wired") continue;
    const networks = routes.filter((route) => route.table === rule.table && route.destination.length > 0);
    const route = networks.find((each) => contains(each.destination, destination));
    if (route !== undefined) return decidedBy(lease, route, true);
  }
  return null;
}

function decidedBy(lease: Lease, route: LeasedRoute, isContested: boolean): Leased {
  const { words } = traitsOf(familyOf(route.destination.address));
  const why = `the route depends on the ${words.lease} lease of \`${lease.link}\`, which is not in the config files`;
  return { kind: "unknown", why, cause: "lease", lease, route, isContested };
}

/** The route and the link by which a packet leaves the fleet. */
export interface LeasedExit {
  readonly route: Route;
  readonly out: CompiledLink;
}

/**
 * A packet on an uplink that no change touches passes the host's rules and then leaves the fleet, as through any gateway outside it.
 * Returns null if the lookup ends otherwise. A dial-up link is not among the host's links, so a placeholder replaces either kind.
 */
export function findWayOut(host: CompiledHost, found: Leased): LeasedExit | null {
  if (found.lease.kind !== "way-out" || found.isContested || isMereDoubt(found.route)) return null;
  const name = found.lease.link;
  const link = operation.link({ ...host.linkByName.get(name)?.link, name, type: WAY_OUT });
  const route = operation.route({ ...found.route, link: name, scope: "global" });
  return { route: { ...route, protocol: "dhcp" }, out: compileLink(host.host, link) };
}

/** Whether a lookup ends at an uplink that provides no route to the address. A plan assumes that there is none. */
export function isUnrouted({ lease, route, isContested }: Leased): boolean {
  return lease.kind === "way-out" && !isContested && isMereDoubt(route);
}

/** Whether this is the placeholder from `findFix`. */
export function isWayOut({ link }: CompiledLink): boolean {
  return link.type === WAY_OUT;
}

const WAY_OUT: LinkType = { kind: "other", name: "uplink" };

/** The longer prefix first, then the lower metric. */
function compare(one: LeasedRoute, other: LeasedRoute): number {
  return other.destination.length - one.destination.length || one.metric - other.metric;
}
