import { contains, defaultPrefix, type Family } from "#model/ip/index.js";
import type { DynamicLink, HostConfiguration, Ipv6Daemon } from "../configuration.js";
import { type Host, MAIN_TABLE, type Route } from "../host.js";
import type { LinkName } from "../identifiers.js";
import type { Issue } from "../issue.js";
import { acceptsRouters, type LeasedRoute, mayGiveIpv6 } from "../lease.js";
import type { Link } from "../link.js";
import { linksBelow, standsOnPorts } from "../links-below.js";
import { grouped } from "../maps.js";
import { linkSysctl } from "../sysctl.js";
import { sayOfBoot, sayWay } from "./boot-messages.js";
import { type Draft, findLink, vrfTableIn } from "./draft.js";
import type { Refusal } from "./refusal.js";

/** Higher than any route's metric: if no route is left, the address may still be in the leased network. */
const LAST_METRIC = 2 ** 32;

/** Whether the kernel has refused a route only because the address of a lease is not there. */
export function hangsOnLease(dynamic: readonly DynamicLink[], route: Route, refusal: Refusal): boolean {
  return refusal.kind === "invalid-gateway" && dynamic.some(({ link }) => (route.link ?? link) === link);
}

/** Whether a route leads out of a link that has its only address from a lease, or that is made with it. */
export function leavesByLease(dynamic: readonly DynamicLink[], route: Route, draft: Draft): boolean {
  return (
    dynamic.some(({ link }) => link === route.link) &&
    !draft.addresses.list.some(({ link }) => link === route.link)
  );
}

/** Whether the boot adds a route before the lease that would reach its gateway. An earlier route without a gateway may reach it too. */
export function precedesLease(
  dynamic: readonly DynamicLink[],
  route: Route,
  earlier: readonly Route[],
): boolean {
  const { gateway, isOnlink } = route;
  return (
    gateway !== null &&
    !isOnlink &&
    dynamic.some(({ link, comesAfterRoutes }) => link === route.link && comesAfterRoutes) &&
    !earlier.some((other) => other.gateway === null && contains(other.destination, gateway))
  );
}

/**
 * The ports that carry a lease but are not in the wiring. If the files also use a port that is in it, these lead to a provider and are
 * not typos. No reader reports which port a dial-up line uses: it is one with no address or bridge above it.
 */
export function findUplinks(
  { links, addresses }: Host,
  {
    dynamic,
    unwired,
  }: { readonly dynamic: readonly DynamicLink[]; readonly unwired: ReadonlyMap<LinkName, Issue> },
): readonly LinkName[] {
  // A bridge without ports is there to be wired itself.
  const isWired = ({ name, type, isUp }: Link): boolean =>
    isUp &&
    (type.kind === "bridge"
      ? links.every(({ master }) => master !== name)
      : type.kind === "ethernet" && !unwired.has(name));
  if (dynamic.length === 0 || unwired.size === 0 || !links.some(isWired)) return [];
  const isLeased = ({ name }: Link): boolean => dynamic.some(({ link }) => link === name);
  const isUsed = ({ name, type }: Link): boolean =>
    type.kind === "bridge" || addresses.some(({ link }) => link === name);
  const isDialling = dynamic.some(({ protocol }) => protocol.startsWith("pppoe"));
  const below = new Map(links.filter(standsOnPorts).map((link) => [link, linksBelow(links, link)]));
  const isUplink = (port: Link): boolean => {
    const above = [port, ...links.filter((link) => below.get(link)?.includes(port))];
    const isLan = above.some((link) => !isLeased(link) && addresses.some((each) => each.link === link.name));
    return isLeased(port) || (above.some(isLeased) && !isLan) || (isDialling && !above.some(isUsed));
  };
  return links.flatMap((link) => (unwired.has(link.name) && isUplink(link) ? link.name : []));
}

/** Where the files ask for IPv6 addresses at run time. */
export function findIpv6Clients({
  dynamicLinks,
  ipv6Daemons = [],
  ipv6Switches = [],
}: HostConfiguration): readonly DynamicLink[] {
  return [
    ...dynamicLinks.filter(mayGiveIpv6),
    ...ipv6Switches.flatMap(({ link, feature, isOn, source }) =>
      feature === "accept-ra" && isOn ? { link, protocol: "ra", source } : [],
    ),
    ...ipv6Daemons.filter(({ role }) => role === "assigns"),
  ];
}

/** One lease for each link on which an IPv6 client gets something. DHCPv6 itself gives no route: RFC 8415. */
export function keepWorkingClients(
  clients: readonly DynamicLink[],
  daemons: readonly Ipv6Daemon[],
  { sysctls }: Draft,
): readonly DynamicLink[] {
  const working = clients.flatMap((client): readonly DynamicLink[] => {
    const { link, protocol, source } = client;
    if (linkSysctl(sysctls, link, "disable_ipv6") !== 0) return [];
    if (protocol !== "ra" && protocol !== "dhcpv6") return [client];
    const daemon = daemons.find((each) => each.link === link && each.role === "listens");
    if (daemon !== undefined) return [{ ...daemon, protocol, source }];
    if (acceptsRouters(sysctls, link)) return [{ link, protocol, source }];
    return protocol === "ra" ? [] : [{ ...client, hasNoDefault: true }];
  });
  return grouped(working, ({ link }) => link).map((same) => same.find((one) => !one.hasNoDefault) ?? same[0]);
}

/** What each lease leaves unknown: its default route, and the configured routes that depend on it. */
export function describeLeases(
  dynamic: readonly DynamicLink[],
  hanging: readonly Route[],
  draft: Draft,
  family: Family,
): readonly Issue[] {
  const destination = defaultPrefix(family);
  return dynamic.map((each, place) => {
    const own = hanging.filter(({ link }) => (link === null ? place === 0 : link === each.link));
    const connected = vrfTableIn(draft, findLink(draft, each.link)) ?? MAIN_TABLE;
    const table = each.table ?? connected;
    const routes: readonly LeasedRoute[] = [
      ...(each.hasNoDefault === true
        ? []
        : [{ table, destination, metric: each.metric || family.defaultMetric }]),
      { table: connected, destination, metric: LAST_METRIC },
      ...own.map((route) => ({ table: route.table, destination: route.destination, metric: route.metric })),
    ];
    const priority = each.rulePriorities?.to;
    const rule = priority === undefined ? {} : { networkRule: { priority, table } };
    return {
      ...sayOfBoot.dynamicAddress(each, own, family),
      concerns: "lease",
      ...(own.length > 0 && { routesOnLease: own.map(sayWay) }),
      lease: { link: each.link, kind: "wired", routes, ...rule },
    };
  });
}

/** Whether a route of a lease says only that the leased network is not known. */
export function isMereDoubt({ metric }: LeasedRoute): boolean {
  return metric === LAST_METRIC;
}

/** Whether a route of a lease comes from a router, rather than just marking an unknown network. */
export function isLeasedDefault({ table, destination, metric }: LeasedRoute): boolean {
  return table === MAIN_TABLE && destination.length === 0 && metric < LAST_METRIC;
}
