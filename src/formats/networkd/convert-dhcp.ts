import { issueIn } from "#formats/reading/index.js";
import { listensToRouters, networkdPool } from "#formats/systemd/index.js";
import {
  type DhcpRange,
  type DhcpReservation,
  type DynamicLink,
  type Ipv6Daemon,
  type Issue,
  linkName,
  MAIN_TABLE,
} from "#model/index.js";
import { formatIp, formatPrefix, IPV6, isIPv6, isZeroIp, overlaps, prefix } from "#model/ip/index.js";
import type { Switches } from "./convert-forwarding.js";
import type { NetworkDocument } from "./document.js";
import { say } from "./messages.js";

/** A link with the file that configures it. */
export interface ConfiguredLink {
  readonly link: string;
  readonly network: NetworkDocument;
}

/**
 * How a link gets addresses at run time. A default route by `Gateway=_dhcp4` is one more default route of the lease; any other such
 * route is reported, unless the lease's default route would take its packets too.
 */
export function convertDynamic(
  { link, network }: ConfiguredLink,
  all: readonly ConfiguredLink[],
  issues: Issue[],
): readonly DynamicLink[] {
  const own = link === "lo" ? [] : network.dynamic.map((dynamic) => ({ link: linkName(link), ...dynamic }));
  const lease = own.find(({ protocol }) => protocol === "dhcp");
  for (const { destination, table, source } of network.leasedRoutes)
    if (isIPv6(destination.address) && (destination.length > 0 || table !== null))
      issues.push(issueIn(IPV6, say.unmodelledKey(source, "Route", "Gateway=_ipv6ra")));
  if (lease === undefined) return own;
  const { hasNoDefault, table: leaseTable = MAIN_TABLE, ...plain } = lease;
  const more = network.leasedRoutes.flatMap(({ destination, metric, table: ownTable, source }) => {
    if (isIPv6(destination.address)) return [];
    const table = ownTable ?? leaseTable;
    if (destination.length === 0)
      return [
        { ...plain, ...(metric ? { metric } : {}), ...(table === MAIN_TABLE ? {} : { table }), source },
      ];
    const isRivalled = all.some((other) =>
      other.network.routes.some((route) => overlaps(route.destination, destination)),
    );
    if (hasNoDefault === true || table !== leaseTable || isRivalled)
      issues.push(say.routeGatewayKeyword(source, formatPrefix(destination)));
    return [];
  });
  return [...own, ...more];
}

/** The addresses that a link's DHCP server hands out, and its reservations. */
export function convertServer(
  { link, network }: ConfiguredLink,
  issues: Issue[],
): { readonly range: DhcpRange; readonly reservations: readonly DhcpReservation[] } | null {
  const { server, addresses, dynamic } = network;
  if (server === null) return null;
  const own =
    server.address ?? addresses.find(({ ip, scope }) => !isIPv6(ip) && (scope ?? "global") === "global");
  if (own === undefined || isZeroIp(own.ip)) {
    if (!dynamic.some(({ protocol }) => protocol === "address-pool"))
      issues.push(say.poolWithoutAddress(server.source));
    return null;
  }
  const { offset, size, router, source } = server;
  const pool = networkdPool({ ip: own.ip, length: own.length, offset, size });
  if (pool === null) {
    issues.push(say.poolOutside(source, link, offset, size));
    return null;
  }
  const subnet = prefix(own.ip, own.length);
  const told = {
    length: own.length,
    gateway: router === "none" ? null : router === "itself" ? own.ip : router,
    ...(server.sendsRoutes ? { routes: "unread" as const } : {}),
  };
  const reservations = server.leases.flatMap(({ value: { ip, mac }, source: place }) => {
    if (overlaps(subnet, prefix(ip, 32))) return [{ macs: [mac], name: null, ip, ...told, source: place }];
    issues.push(say.leaseOutside(place, formatPrefix(subnet), formatIp(ip)));
    return [];
  });
  return { range: { link: linkName(link), network: subnet, ...pool, source }, reservations };
}

/** What networkd does about router advertisements on a link. */
export function convertDaemons(
  { link, network }: ConfiguredLink,
  { ofLinks, ofDaemon }: Switches,
): readonly Ipv6Daemon[] {
  if (link === "lo" || isPort(network)) return [];
  const isForwarding = (ofLinks.get(network) ?? ofDaemon)?.value ?? network.forwarding.IPv6.ofHost !== null;
  const listens = listensToRouters(network.ipv6Switches, isForwarding);
  return network.ipv6Daemons.flatMap((each) =>
    each.role === "listens" && !listens ? [] : { ...each, link: linkName(link) },
  );
}

/** Whether its links are ports of a bridge or bond. */
export function isPort({ master }: NetworkDocument): boolean {
  return master?.key === "Bridge" || master?.key === "Bond";
}
