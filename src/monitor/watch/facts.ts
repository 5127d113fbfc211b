import {
  type Address,
  destinationText,
  differingFields,
  groupBy,
  type Host,
  isDefaultRoute,
  isIpv6Read,
  type Link,
  linkSysctl,
  linkSysctlKey,
  MAIN_TABLE,
  type Neighbour,
  type OwnedPart,
  type Route,
  readSysctl,
  routeText,
  ruleText,
  subnetOfIpv6,
  sysctlValue,
} from "#model/index.js";
import { formatIp, formatPrefix, isIPv6 } from "#model/ip/index.js";
import { type Lens, steadyPart } from "./steady-part.js";
import { watchedViews } from "./watched-views.js";

/** A host's state as strings keyed by subject, such as `mtu eth0`. The first word of a subject is its alert kind. */
export type Facts = Readonly<Record<string, string>>;

/** A subject that differs between two states; null means that it is absent from that state. */
export interface WatchDifference {
  readonly subject: string;
  readonly wanted: string | null;
  readonly found: string | null;
}

type Fact = readonly [subject: string, value: string];

/** The settings of a link that decide whether a packet passes and who answers ARP; Documentation/networking/ip-sysctl.rst. */
export const LINK_SETTINGS = [
  ...["rp_filter", "proxy_arp", "proxy_arp_pvlan", "arp_ignore", "arp_announce", "arp_filter"],
  ...["send_redirects", "accept_local", "forwarding"],
] as const;

/** The equivalent host-wide settings. */
export const HOST_SETTINGS = ["ip_forward", "icmp_echo_ignore_all"] as const;

/** The settings of links with IPv6 addresses. */
export const IPV6_SETTINGS = ["forwarding", "accept_ra", "proxy_ndp"] as const;

/** The steady part of a host as facts. */
export function factsOf(host: Host, lens: Lens): Facts {
  const all = watchedViews(host).flatMap((view) => listFacts(view, lens));
  const groups = [...groupBy(all, ([subject]) => subject)];
  return Object.fromEntries(
    groups.map(([subject, facts]) => [subject, [...new Set(facts.map(([, value]) => value))].join(", ")]),
  );
}

function listFacts(view: Host, lens: Lens): readonly Fact[] {
  const part = steadyPart(view, lens);
  const own = [
    ...part.addresses.map(addressFact),
    ...part.routes.flatMap((route) => routeFacts(route, lens)),
    ...part.rules.map(
      (rule): Fact => [`rule ${view.isIpv6View ? "-6 " : ""}${rule.priority}`, ruleText(rule)],
    ),
    ...neighbourFacts(part),
  ];
  if (!view.isIpv6View) return [...part.links.flatMap(linkFacts), ...own, ...settingFacts(view, part.links)];
  const links = isIpv6Read(view) ? part.addresses.flatMap(({ link }) => ["all", link]) : [];
  const keys = links.flatMap((link) => IPV6_SETTINGS.map((key) => linkSysctlKey(link, key)));
  return [
    // Advertised routes are in the order of their arrival.
    ...own.sort(([, a], [, b]) => (a < b ? -1 : 1)),
    ...keys.map((key): Fact => [`setting net.ipv6.${key}`, String(sysctlValue(view, key))]),
  ];
}

/** A dynamic IPv6 address counts by its subnet, since its host part may change. */
function addressFact(address: Address): Fact {
  const { ip, length, link, origin, dad } = address;
  const [name, value] =
    origin === "dynamic" ? [subnetOfIpv6(address), origin] : [formatIp(ip), `${formatIp(ip)}/${length}`];
  return [`address ${name} dev ${link}`, dad === "failed" ? `${value} dadfailed` : value];
}

/** The differences between two states. Omits the MTU and settings of a link that exists in only one, since they add nothing. */
export function findDifferences(baseline: Facts, found: Facts): readonly WatchDifference[] {
  return findAllDifferences(baseline, found).filter(
    (one) => !/^(?:mtu|setting) /.test(one.subject) || (one.wanted !== null && one.found !== null),
  );
}

/** The differences between two states, including every subject. */
export function findAllDifferences(baseline: Facts, found: Facts): readonly WatchDifference[] {
  return differingFields(baseline, found).map((subject) => ({
    subject,
    wanted: baseline[subject] ?? null,
    found: found[subject] ?? null,
  }));
}

/** The carrier of a bridge comes and goes with its guests. Stored baselines lack the IPv6 end of a tunnel. */
function linkFacts({ name, type, isUp, hasCarrier, master, mtu }: Link): readonly Fact[] {
  const running = hasCarrier || type.kind === "bridge" ? "up" : "up without carrier";
  const words = [
    isUp ? running : "down",
    ...(master === null ? [] : [`master ${master}`]),
    ...(type.kind === "vlan" ? [`vlan ${type.id} on ${type.lower}`] : []),
    ...(type.kind === "vxlan" ? [`vxlan ${type.id} port ${type.port}`] : []),
    ...(type.kind === "vxlan" && type.local !== null && !isIPv6(type.local)
      ? [`local ${formatIp(type.local)}`]
      : []),
  ];
  return [
    [`link ${name}`, words.join(" ")],
    [`mtu ${name}`, String(mtu)],
  ];
}

/** Of an uplink or an advertised router, only the default route's interface counts. A provider's IPv6 may come and go. */
function routeFacts(route: Route, { uplinks }: Lens): readonly Fact[] {
  const { destination, table, link, nextHops = [] } = route;
  const isSix = isIPv6(destination.address);
  const place = (isSix ? formatPrefix : destinationText)(destination);
  const subject = `route ${place}${table === MAIN_TABLE ? "" : ` table ${table}`}`;
  const isUplink = link !== null && uplinks.includes(link);
  if (isSix && isUplink) return [];
  if (isUplink || (isSix && route.protocol === "ra"))
    return isDefaultRoute(route) ? [[subject, `default dev ${link}`]] : [];
  const more = nextHops
    .slice(1)
    .map((hop) => ` nexthop${hop.gateway === null ? "" : ` via ${formatIp(hop.gateway)}`} dev ${hop.link}`);
  return [[subject, `${routeText(route)}${more.join("")}`]];
}

/** flannel may give its link a new MAC address at each boot and notifies all nodes, so the baseline contains only the tunnel endpoint. */
function neighbourFacts({ links, neighbours, fdb }: OwnedPart): readonly Fact[] {
  const tunnels = new Set(links.flatMap(({ name, type }) => (type.kind === "vxlan" ? [name] : [])));
  const ends = groupBy(fdb, ({ link, mac }) => `${link} ${mac}`);
  const endsOf = ({ link, mac }: Neighbour): readonly string[] =>
    (ends.get(`${link} ${mac}`) ?? []).flatMap(({ remote }) => (remote === null ? [] : [formatIp(remote)]));
  return neighbours.map((entry): Fact => {
    const place = `${formatIp(entry.ip)} dev ${entry.link}`;
    if (entry.isProxy) return [`neighbour ${place}`, "proxy"];
    if (!tunnels.has(entry.link)) return [`neighbour ${place}`, `lladdr ${entry.mac}`];
    return [`vtep ${place}`, `at ${endsOf(entry).join(", ") || "no address"}`];
  });
}

/** `ip_forward` sets `forwarding` on every link, so the latter counts only if it differs. */
function settingFacts({ sysctls }: Host, links: readonly Link[]): readonly Fact[] {
  const forwards = readSysctl(sysctls, "ip_forward");
  const ofLink = (name: string, read: (key: string) => number): readonly Fact[] =>
    LINK_SETTINGS.map((key): Fact => {
      const isInherited = key === "forwarding" && read(key) === forwards;
      const subject = `setting net.ipv4.conf.${name.replaceAll(".", "/")}.${key}`;
      return [subject, isInherited ? "as ip_forward" : String(read(key))];
    });
  return [
    ...HOST_SETTINGS.map((key): Fact => [`setting net.ipv4.${key}`, String(readSysctl(sysctls, key))]),
    ...ofLink("all", (key) => readSysctl(sysctls, `conf.all.${key}`)),
    ...links.flatMap(({ name }) => ofLink(name, (key) => linkSysctl(sysctls, name, key))),
  ];
}
