import {
  destinationText,
  differingFields,
  groupBy,
  type Host,
  isDefaultRoute,
  type Link,
  linkSysctl,
  MAIN_TABLE,
  type Neighbour,
  type OwnedPart,
  type Route,
  readSysctl,
  routeText,
  ruleText,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { ipv6Facts } from "./ipv6-facts.js";
import { type Lens, steadyPart } from "./steady-part.js";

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

/** The steady part of a host as facts. */
export function factsOf(host: Host, lens: Lens): Facts {
  const part = steadyPart(host, lens);
  const all: readonly Fact[] = [
    ...part.links.flatMap(linkFacts),
    ...part.addresses.map(({ ip, length, link }): Fact => {
      return [`address ${formatIp(ip)} dev ${link}`, `${formatIp(ip)}/${length}`];
    }),
    ...part.routes.flatMap((route) => routeFacts(route, lens)),
    ...ipv6Facts(host, part.links, lens),
    ...part.rules.map((rule): Fact => [`rule ${rule.priority}`, ruleText(rule)]),
    ...neighbourFacts(part),
    ...settingFacts(host, part.links),
  ];
  const groups = [...groupBy(all, ([subject]) => subject)];
  return Object.fromEntries(
    groups.map(([subject, facts]) => [subject, [...new Set(facts.map(([, value]) => value))].join(", ")]),
  );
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

/** The carrier of a bridge comes and goes with its guests. */
function linkFacts({ name, type, isUp, hasCarrier, master, mtu }: Link): readonly Fact[] {
  const running = hasCarrier || type.kind === "bridge" ? "up" : "up without carrier";
  const words = [
    isUp ? running : "down",
    ...(master === null ? [] : [`master ${master}`]),
    ...(type.kind === "vlan" ? [`vlan ${type.id} on ${type.lower}`] : []),
    ...(type.kind === "vxlan" ? [`vxlan ${type.id} port ${type.port}`] : []),
    ...(type.kind === "vxlan" && type.local !== null ? [`local ${formatIp(type.local)}`] : []),
  ];
  return [
    [`link ${name}`, words.join(" ")],
    [`mtu ${name}`, String(mtu)],
  ];
}

/** For an uplink, all that counts is that the default route uses it. */
function routeFacts(route: Route, { uplinks }: Lens): readonly Fact[] {
  const { destination, table, link, nextHops = [] } = route;
  const place = destinationText(destination);
  const subject = `route ${place}${table === MAIN_TABLE ? "" : ` table ${table}`}`;
  if (link !== null && uplinks.includes(link))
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
