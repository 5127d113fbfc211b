import { findDifference, findDisturbedRoutes, holdsTarget } from "#model/difference/index.js";
import {
  type FdbEntry,
  type Host,
  type HostId,
  isContainerNetworkLink,
  isTransientLink,
  type Link,
  type LinkName,
  linkOf,
  linkSysctl,
  type Neighbour,
  networkOf,
  type Operation,
  type OwnedPart,
  ownedPart,
  type Route,
  routeKey,
  routeOptions,
  routeText,
  type Snapshot,
  viewOf,
  withOwnedPart,
  withoutRouteOptions,
  withView,
} from "#model/index.js";
import { FAMILIES, familyOf, IPV6, type Ip } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import { renderLine, withoutPlaceholders } from "#plan/steps/index.js";
import { comparableIpv6 } from "./compared-ipv6.js";
import { findUnplannedLinks, withTouchedAttributes } from "./touched-attributes.js";

/** A host whose live state is not the one that the plan starts from. */
export interface Misfit {
  readonly host: HostId;
  /** The commands that would make it match, or a description of the difference if no command would. */
  readonly lines: readonly string[];
  /** The host's current values of the differing sysctls, by full name; those it lacks are omitted. */
  readonly settings: ReadonlyMap<string, number>;
}

/** Links that container networks and machines make and remove as they run. */
export function comesAndGoes(name: LinkName): boolean {
  return isTransientLink(name) || isContainerNetworkLink(name);
}

/**
 * Sysctls that decide where a packet goes, whether the plan states them or takes the kernel's default. Others count where the plan states
 * them: those of redirects follow forwarding by themselves (net/ipv4/devinet.c, inet_forward_change).
 */
const DECIDING =
  /^(?:ip_forward|conf\..+\.(?:forwarding|rp_filter|arp_ignore|arp_announce|arp_filter|proxy_arp|proxy_arp_pvlan|accept_local|route_localnet))$/;

/**
 * Compares the hosts' current state with the plan's starting state: links, addresses, routes, rules, sysctls and static neighbours.
 * Transient state is ignored: learnt neighbours, links of containers and machines, virtual addresses. So are MAC addresses, as the
 * plan's may be placeholders. A host unknown to the plan is not compared.
 *
 * @param way the states that the plan goes through, which determine where `promote_secondaries` matters.
 */
export function findMisfits(
  live: Snapshot,
  planned: Snapshot,
  moving: ReadonlySet<Ip>,
  way: readonly Snapshot[] = [],
): readonly Misfit[] {
  return [...planned.hosts.values()].flatMap((wanted) => {
    const found = live.hosts.get(wanted.id);
    if (found === undefined || wanted.links.length === 0) return [];
    const own = ownPart(withBareRoutes(wanted), wanted);
    const rest = ownPart(withBareRoutes(found), wanted, own.routes);
    const later = way.flatMap(({ hosts }) => hosts.get(wanted.id) ?? []);
    const lasting = own.links.map(({ name }) => name).filter(isLasting);
    const promotion = new Set(lasting.flatMap((link) => findPromotionKeys(link, own, later, moving)));
    const links = rest.links.map((link) =>
      withTouchedAttributes(link, linkOf(own, link.name) ?? link, later),
    );
    const [held, due] = [comparable({ ...rest, links }, own, moving, promotion), plain(own, moving)];
    const views = found.ipv6 && wanted.ipv6 && ownIpv6(found, wanted, moving);
    const compared = views
      ? compareHost(withView(held, comparableIpv6(...views, later)), withView(due, views[1]))
      : compareHost(held, due);
    const { settings } = compared;
    const lines = [...findUnplannedLinks(found, wanted, later), ...compared.lines];
    return lines.length === 0 ? [] : [{ host: wanted.id, lines, settings }];
  });
}

function ownIpv6(found: Host, wanted: Host, moving: ReadonlySet<Ip>): readonly [Host, Host] {
  const partOf = (host: Host, stated?: readonly Route[]): Host =>
    plain(ownPart(withBareRoutes(viewOf(host, IPV6)), viewOf(wanted, IPV6), stated), moving);
  const own = partOf(wanted);
  const rest = partOf(found, own.routes);
  const neighbours = rest.neighbours
    .filter(({ link }) => linkOf(own, link) !== null)
    .map((entry) => withMacOf(entry, own));
  return [{ ...rest, neighbours }, own];
}

/** Hosts on which the plan deletes or replaces a route that has other options than it expects: neither a step nor the rollback would keep them. */
export function findUnplannedRouteOptions(live: Snapshot, changes: readonly HostChange[]): readonly Misfit[] {
  return changes.flatMap(({ host, stages }) => {
    const found = live.hosts.get(host);
    const tuned = [...(found?.routes ?? []), ...(found?.ipv6?.routes ?? [])].filter(
      ({ options, protocol }) => options !== undefined && protocol !== "ra",
    );
    const disturbed =
      tuned.length === 0
        ? []
        : FAMILIES.flatMap((family) => findDisturbedRoutes(stages.map((stage) => viewOf(stage, family))));
    const known = new Set(disturbed.map(routeKey));
    const lost = new Set(disturbed.map((route) => routeKey(withoutRouteOptions(route))));
    const lines = tuned
      .filter((route) => lost.has(routeKey(withoutRouteOptions(route))) && !known.has(routeKey(route)))
      .map((route) => {
        const options = [...routeOptions(route, "settable"), ...routeOptions(route, "unsettable")].join(" ");
        return `# the plan would drop \`${options}\` from the route \`${routeText(route)}\``;
      });
    return lines.length === 0 ? [] : [{ host, lines, settings: new Map() }];
  });
}

/** The options of a route count only where the plan touches it. */
function withBareRoutes(host: Host): Host {
  const hasOptions = host.routes.some(({ options }) => options !== undefined);
  return hasOptions ? { ...host, routes: host.routes.map(withoutRouteOptions) } : host;
}

/**
 * A host without the parts that other software manages, as far as the plan knows the owners; older versions knew none. Routes that the
 * plan treats as the host's own stay, whatever their protocol: a lease may have set one that a file states.
 */
function ownPart(host: Host, { owners, elected }: Host, own: readonly Route[] = []): Host {
  if (owners === undefined) return host;
  const told = { ...host, owners, ...(elected && { elected }) };
  const stated = new Set(own.map(routeKey));
  const routes = ownedPart(told).routes.filter((route) => stated.has(routeKey(route)));
  const { owners: _, elected: _elected, ...bare } = withOwnedPart(told, { ...NOTHING, routes });
  return bare;
}

const NOTHING: OwnedPart = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [] };

function compareHost(found: Host, wanted: Host): Omit<Misfit, "host"> {
  const dark = wanted.links.filter(
    (link) => link.hasCarrier && needsCarrier(wanted, link) && linkOf(found, link.name)?.hasCarrier === false,
  );
  const carriers = dark.map(({ name }) => `# \`${name}\` has no carrier`);
  if (holdsTarget(found, wanted)) return { lines: carriers, settings: new Map() };
  const difference = findDifference(found, wanted);
  if (difference.kind === "not-found")
    return { lines: [...carriers, ...difference.remaining.map((line) => `# ${line}`)], settings: new Map() };
  const { operations } = difference;
  return {
    lines: [...carriers, ...operations.map((operation) => describe(operation, found))],
    settings: settingsOf(operations, found),
  };
}

/** A bridge without a NIC loses its carrier when its last guest stops, and a new one has it without any; net/bridge/br_stp.c. */
function needsCarrier(host: Host, { name, type }: Link): boolean {
  if (comesAndGoes(name)) return false;
  return (
    type.kind !== "bridge" || host.links.some((port) => port.master === name && !comesAndGoes(port.name))
  );
}

/** A command shows only the desired value of a setting, not the current one. */
function describe(operation: Operation, { sysctls }: Host): string {
  const command = renderLine(withoutPlaceholders(operation));
  const now = operation.kind === "sysctl" ? sysctls.get(operation.key) : undefined;
  return now === undefined ? command : `${command} # currently ${now}`;
}

function settingsOf(operations: readonly Operation[], { sysctls }: Host): ReadonlyMap<string, number> {
  const settings = new Map<string, number>();
  for (const operation of operations) {
    const now = operation.kind === "sysctl" ? sysctls.get(operation.key) : undefined;
    if (operation.kind === "sysctl" && now !== undefined) settings.set(`net.ipv4.${operation.key}`, now);
  }
  return settings;
}

/** The part of a live host that can be compared with the plan. */
function comparable(
  found: Host,
  wanted: Host,
  moving: ReadonlySet<Ip>,
  promotion: ReadonlySet<string>,
): Host {
  const kept = keptLinks(found, wanted);
  const known = new Map(wanted.links.map((link) => [link.name, link]));
  const host = plain(found, moving);
  return {
    ...host,
    links: host.links
      .filter(({ name }) => known.has(name))
      .map((link) => {
        const { bridgeVlans, ...rest } = link;
        const twin = known.get(link.name);
        const vlans = twin?.bridgeVlans === undefined || bridgeVlans === undefined ? {} : { bridgeVlans };
        return { ...rest, mac: twin?.mac ?? null, ...vlans };
      }),
    addresses: host.addresses.filter(({ link }) => kept.has(link)),
    routes: host.routes.filter(({ link }) => link === null || kept.has(link)),
    neighbours: host.neighbours.filter(({ link }) => kept.has(link)).map((entry) => withMacOf(entry, wanted)),
    fdb: host.fdb.filter(({ link }) => known.has(link)).map((entry) => withFdbMacOf(entry, wanted)),
    sysctls: new Map(
      [...host.sysctls].filter(
        ([key]) => wanted.sysctls.has(key) || promotion.has(key) || decides(key, wanted),
      ),
    ),
  };
}

/** Removes moving addresses from either side; etcd's peer address is not kernel state. */
function plain(host: Host, moving: ReadonlySet<Ip>): Host {
  const { etcdPeer: _, etcdMove: _move, ...rest } = host;
  return {
    ...rest,
    // What arrives on the loopback was routed when it was sent (drivers/net/loopback.c): its sysctls decide nothing.
    sysctls: new Map([...host.sysctls].filter(([key]) => !key.startsWith("conf.lo."))),
    addresses: host.addresses.filter(({ ip }) => !moving.has(ip)),
    routes: host.routes.filter(
      ({ type, destination }) =>
        !(
          type === "local" &&
          destination.length === familyOf(destination.address).bits &&
          moving.has(destination.address)
        ),
    ),
  };
}

/** Links of the plan, and others with a name of their own: an address on one of those is a fact that the plan does not know. */
function keptLinks(found: Host, wanted: Host): ReadonlySet<LinkName> {
  const known = new Set(wanted.links.map(({ name }) => name));
  return new Set(found.links.flatMap(({ name }) => (known.has(name) || !comesAndGoes(name) ? [name] : [])));
}

/** Only for links that the plan knows and that are not transient. */
function decides(key: string, { links }: Host): boolean {
  if (!DECIDING.test(key)) return false;
  const [, owner] = /^conf\.(.+)\.[a-z0-9_]+$/.exec(key) ?? [];
  if (owner === undefined || owner === "all") return true;
  return links.some(({ name }) => name.replaceAll(".", "/") === owner && isLasting(name));
}

function isLasting(name: LinkName): boolean {
  return name !== "lo" && !comesAndGoes(name);
}

/** Tunnels get a random MAC address when created, so the plan's is just as good. */
function withMacOf(entry: Neighbour, wanted: Host): Neighbour {
  const isTunnel = wanted.links.some(({ name, type }) => name === entry.link && type.kind === "vxlan");
  const twin = wanted.neighbours.find(({ link, ip }) => link === entry.link && ip === entry.ip);
  return isTunnel && twin !== undefined && entry.mac !== null ? { ...entry, mac: twin.mac } : entry;
}

function withFdbMacOf(entry: FdbEntry, wanted: Host): FdbEntry {
  const twin = wanted.fdb.find(({ link, remote }) => link === entry.link && remote === entry.remote);
  return entry.remote !== null && twin !== undefined ? { ...entry, mac: twin.mac } : entry;
}

const NAME = "promote_secondaries";

/**
 * The sysctls that decide whether an address of a link outlives its primary one, where a plan may depend on that. It does where the link
 * has two addresses of one network, even in different states: a step may add one and delete the other. The plan then counts on the value, or
 * sets it and ends with the one that it took for the host's own.
 */
function findPromotionKeys(
  link: LinkName,
  start: Host,
  later: readonly Host[],
  moving: ReadonlySet<Ip>,
): readonly string[] {
  const own = `conf.${link.replaceAll(".", "/")}.${NAME}`;
  const held = [...new Set([start, ...later].map(({ addresses }) => addresses))]
    .flat()
    .filter((address) => address.link === link && !moving.has(address.ip));
  const networks = new Set(held.map((address) => `${networkOf(address).address}/${address.length}`));
  const addresses = new Set(held.map(({ ip, length }) => `${ip}/${length}`));
  if (addresses.size <= networks.size)
    return start.addresses.filter((address) => address.link === link).length > 1 ? [own] : [];
  // One of the two is enough (include/linux/inetdevice.h, IN_DEV_ORCONF).
  return linkSysctl(start.sysctls, link, NAME) === 0 ? [own, `conf.all.${NAME}`] : [own];
}
